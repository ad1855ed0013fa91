// Reads the results of pytest, Surefire and `go test`. A skipped test counts as failed, because it has shown nothing.

const ENTITIES = { lt: '<', gt: '>', amp: '&', quot: '"', apos: "'", '#10': '\n' };

/** @returns {import('../judge.js').Outcome[]} */
export function parseJUnitReport(xml) {
  const cases = xml
    .replace(/<!\[CDATA\[.*?\]\]>/gs, '')
    .split('<testcase')
    .slice(1);
  return cases.map((text) => {
    const [problem, kind] = /<(failure|error|skipped)\b[^<]*/.exec(text) ?? [];
    return {
      title: `${attribute(text, 'classname')}.${attribute(text, 'name')}`,
      failure:
        problem === undefined
          ? null
          : `${attribute(problem, 'type') || kind}: ${attribute(problem, 'message')}`,
    };
  });
}

function attribute(text, name) {
  const value = new RegExp(` ${name}="([^"]*)"`).exec(text)?.[1] ?? '';
  return value.replace(/&(#?\w+);/g, (entity, key) => ENTITIES[key] ?? entity);
}

/** Returns why the output of `go test -v -run NAME` does not show a passed test, or null. */
export function findGoFailure(name, output) {
  if (output.includes(`--- PASS: ${name} `) && /^PASS$/m.test(output)) return null;
  return output.replace(/^=== .*\n/gm, '').trim();
}
