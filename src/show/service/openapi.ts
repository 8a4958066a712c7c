import { z } from 'zod';
import { answerSchemas, problem, requestSchemas } from '../answers/schema.ts';
import { operations } from './operations.ts';
import type { Operation } from './routes/operation.ts';

const statusTexts: Readonly<Record<number, string>> = {
  400: 'Invalid request. The detail names each wrong field.',
  401: 'Missing or wrong password or token.',
  404: 'Not found in the current data.',
  409: 'Node data is missing.',
  413: 'The body is too large.',
  415: 'The body is not JSON, or has an unsupported encoding.',
  500: 'Internal error. See the log of the service.',
  503: 'No data yet, Prometheus failed, or too many requests are waiting. Try again in a moment.',
};

const retryAfter = {
  'Retry-After': { description: 'Seconds to wait, if the service is busy.', schema: { type: 'integer' } },
};

/** An OpenAPI 3.1 document, built from the schemas that validate requests and, in tests, answers. */
export function openApiDocument(version: string) {
  const paths: Record<string, Record<string, unknown>> = {};
  for (const operation of operations) {
    paths[operation.path] = { ...paths[operation.path], [operation.method]: describe(operation) };
  }
  return {
    openapi: '3.1.0',
    info: {
      title: 'evictrank',
      version,
      description:
        'Shows which pods the kubelet evicts first, how close each one is, why, and what to change. Unknown numbers are null.',
      license: { name: 'Apache-2.0', identifier: 'Apache-2.0' },
    },
    servers: [{ url: '/' }],
    // The web configuration decides which of them applies, if any.
    security: [{}, { basic: [] }, { bearer: [] }],
    paths,
    components: {
      securitySchemes: {
        basic: { type: 'http', scheme: 'basic' },
        bearer: { type: 'http', scheme: 'bearer' },
      },
      schemas: { ...namedSchemas(answerSchemas, 'output'), ...namedSchemas(requestSchemas, 'input') },
    },
  };
}

function describe(operation: Operation) {
  const { answer, body, otherMediaTypes = [], problems } = operation;
  return {
    operationId: operation.id,
    summary: operation.summary,
    parameters: [
      ...Object.entries(operation.pathParameters.shape).map(([name, schema]) =>
        parameter('path', name, schema as z.ZodType, true),
      ),
      ...Object.entries(operation.query.shape).map(([name, schema]) =>
        parameter('query', name, schema as z.ZodType, false),
      ),
    ],
    ...(body === undefined
      ? {}
      : { requestBody: { required: true, content: json(reference(requestSchemas, body)) } }),
    responses: {
      200: {
        description: operation.summary,
        content: {
          ...json(reference(answerSchemas, answer)),
          ...Object.fromEntries(otherMediaTypes.map((type) => [type, { schema: { type: 'string' } }])),
        },
      },
      ...Object.fromEntries(
        [...problems, 401, 500, 503].map((status) => [
          status,
          {
            description: statusTexts[status],
            ...(status === 503 && { headers: retryAfter }),
            content: { 'application/problem+json': { schema: reference(answerSchemas, problem) } },
          },
        ]),
      ),
    },
  };
}

function json(schema: object) {
  return { 'application/json': { schema } };
}

function parameter(place: 'path' | 'query', name: string, schema: z.ZodType, required: boolean) {
  return { name, in: place, required, schema: withoutDialect(z.toJSONSchema(schema, { io: 'input' })) };
}

type SchemaRegistry = typeof answerSchemas;

const uri = (id: string): string => `#/components/schemas/${id}`;

/** @throws RangeError for a schema without a name: a mistake in the table of operations. */
function reference(registry: SchemaRegistry, schema: z.ZodType): { readonly $ref: string } {
  const id = registry.get(schema)?.id;
  if (id === undefined) throw new RangeError('a schema of an operation has no name');
  return { $ref: uri(id) };
}

function namedSchemas(registry: SchemaRegistry, io: 'input' | 'output'): Record<string, unknown> {
  const { schemas } = z.toJSONSchema(registry, { uri, io });
  return Object.fromEntries(Object.entries(schemas).map(([id, schema]) => [id, withoutDialect(schema)]));
}

/**
 * Removes `$schema`, which the document sets once, and `$id`, which would make references resolve outside of the
 * document.
 */
function withoutDialect(schema: object): object {
  return Object.fromEntries(Object.entries(schema).filter(([key]) => key !== '$schema' && key !== '$id'));
}
