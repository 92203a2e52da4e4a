import * as otel from '@opentelemetry/api';
import { consumeOnce, traceTo } from 'sqs-once';
import { memoryClaims, sqsEvent } from 'sqs-once/testing';

test('OpenTelemetry 1.0 gets a span', async () => {
  const span = otel.trace.wrapSpanContext(otel.INVALID_SPAN_CONTEXT);
  const end = jest.spyOn(span, 'end');
  jest.spyOn(otel.ProxyTracer.prototype, 'startSpan').mockReturnValue(span);
  await consumeOnce({ scope: 'orders', claims: memoryClaims(), observers: [traceTo(otel)] }, () => {})(
    sqsEvent([{ body: 1 }]),
  );
  expect(end).toHaveBeenCalledTimes(1);
});
