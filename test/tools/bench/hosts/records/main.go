// The same work as records.py.
package main

import (
	"fmt"
	"testing"
	"time"

	"odradek/odradektest"
)

// test panics at a failure, because it has no other methods.
type test struct{ testing.TB }

func (test) Helper()        {}
func (test) Cleanup(func()) {}
func (test) Name() string   { return "records" }

func main() {
	for {
		var seeds, count int
		if _, err := fmt.Scan(&seeds, &count); err != nil {
			return
		}
		topic := odradektest.Topic{Name: "orders"}
		for id := range seeds {
			topic.Records = append(topic.Records, odradektest.Record{Key: fmt.Sprint(id), Value: map[string]any{
				"id": id, "city": fmt.Sprint("city-", id%50), "total": float64(id%100) + 0.5, "count": id % 7,
				"paid": id%2 == 0, "note": fmt.Sprint("order number ", id),
			}})
		}
		server, err := odradektest.NewServer(odradektest.WithTopics(topic))
		check(err)
		fmt.Println(server.AdminURL)
		records := server.For(test{}).Within(time.Minute).AwaitRecords("orders", count)
		check(server.Close())
		fmt.Println(len(records))
	}
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}
