"""For each line "SEEDS COUNT": starts a seeded broker, prints its URL, awaits COUNT records and prints their number."""

import sys

import odradek


def order(n: int) -> dict[str, object]:
    city, note = f"city-{n % 50}", f"order number {n}"
    return {"id": n, "city": city, "total": n % 100 + 0.5, "count": n % 7, "paid": n % 2 == 0, "note": note}


for line in sys.stdin:
    seeds, count = map(int, line.split())
    topic = odradek.Topic(records=[odradek.Record(order(n), key=str(n)) for n in range(seeds)])
    with odradek.start(topics={"orders": topic}, timeout=60) as kafka:
        print(kafka.admin_url, flush=True)
        records = kafka.records("orders", count)
    print(len(records), flush=True)
