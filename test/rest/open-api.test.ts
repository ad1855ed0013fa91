/** Tests that the OpenAPI document, which is generated from the routes, covers all of them. */
import { expect, it } from 'vitest';
import { openApi } from '../../src/rest/open-api.ts';
import { REQUEST_BODIES } from '../../src/rest/open-api-bodies.ts';
import { Consumers } from '../../src/rest/v2/consumers.ts';
import { v2Routes } from '../../src/rest/v2/routes.ts';
import { v3Routes, v3StreamRoute } from '../../src/rest/v3/routes.ts';

it('the OpenAPI document lists every route and its request body', async () => {
  const consumers = new Consumers();
  const routes = [...v2Routes(consumers), ...v3Routes(), v3StreamRoute()];
  await consumers.close();
  type Methods = Record<string, { readonly requestBody?: object }>;
  const paths = openApi(routes)['paths'] as Record<string, Methods>;
  const operations = Object.entries(paths).flatMap(([path, methods]) =>
    Object.entries(methods).map(([method, { requestBody }]) => ({
      name: `${method.toUpperCase()} ${path}`,
      hasBody: requestBody !== undefined,
    })),
  );
  expect(operations).toHaveLength(routes.length);
  expect(paths['/v3/clusters/{cluster}/topics/{topic}/configs:alter']).toBeDefined();
  const withBody = operations.filter(({ hasBody }) => hasBody).map(({ name }) => name);
  expect(withBody.sort()).toEqual(Object.keys(REQUEST_BODIES).sort());
  const taking = operations.filter(({ name }) => /^(POST|PUT|PATCH)/.test(name));
  expect(taking.filter(({ hasBody }) => !hasBody)).toEqual([]);
});
