// Written by test/release/record.ts. The type check fails here if a released name or member is lost.

import type * as infra from '../../../../infra/index.ts';
import type * as lib from '../../../../lib/index.ts';
import type * as sql from '../../../../lib/sql/index.ts';
import type * as testing from '../../../../testing/index.ts';
import type { All, Gives, GivesAndTakes, Takes } from '../../keeps.ts';

export type Released = All<{
  'lib.Attempt': GivesAndTakes<
    lib.Attempt,
    {
      number: number;
      previousAttempt?: unknown;
      isLast: boolean;
      signal: unknown;
      effectKey: unknown;
      step: unknown;
      transaction: unknown;
      followUps: unknown;
    }
  >;
  'lib.AttemptFollowUps': GivesAndTakes<lib.AttemptFollowUps, { send: unknown }>;
  'lib.AttemptTransaction': GivesAndTakes<
    lib.AttemptTransaction,
    { put: unknown; update: unknown; delete: unknown; check: unknown; transition: unknown }
  >;
  'lib.CheckInput': Takes<
    lib.CheckInput,
    {
      TableName: string;
      ConditionExpression: string;
      ExpressionAttributeNames?: never;
      ReturnValuesOnConditionCheckFailure?: 'ALL_OLD' | 'NONE';
      Key: never;
      ExpressionAttributeValues?: never;
    }
  >;
  'lib.DeleteInput': Takes<
    lib.DeleteInput,
    {
      TableName: string;
      ConditionExpression?: string;
      ExpressionAttributeNames?: never;
      ReturnValuesOnConditionCheckFailure?: 'ALL_OLD' | 'NONE';
      Key: never;
      ExpressionAttributeValues?: never;
    }
  >;
  'lib.FollowUp': Takes<
    lib.FollowUp,
    { queueUrl: string; body: never; attributes?: never; groupId?: string; delaySeconds?: number }
  >;
  'lib.FollowUpAttribute': Gives<lib.FollowUpAttribute, unknown>;
  'lib.MachineTransition': Takes<
    lib.MachineTransition<never>,
    {
      machine: never;
      from?: never;
      to: never;
      early?: 'return' | 'reject';
      attribute: string;
      set?: never;
      Key: never;
      TableName: string;
    }
  >;
  'lib.PlainTransition': Takes<
    lib.PlainTransition,
    {
      machine?: never;
      from: string;
      to: string;
      attribute: string;
      set?: never;
      Key: never;
      TableName: string;
    }
  >;
  'lib.PreviousAttempt': GivesAndTakes<
    lib.PreviousAttempt,
    { claimedAt: unknown; endedAt?: unknown; error?: undefined | string }
  >;
  'lib.PutInput': Takes<
    lib.PutInput,
    {
      TableName: string;
      ConditionExpression?: string;
      ExpressionAttributeNames?: never;
      ReturnValuesOnConditionCheckFailure?: 'ALL_OLD' | 'NONE';
      Item: never;
      ExpressionAttributeValues?: never;
    }
  >;
  'lib.StateMachine': GivesAndTakes<
    lib.StateMachine,
    { states: unknown; hasCycle: boolean; has: unknown; predecessors: unknown; reachable: unknown }
  >;
  'lib.UpdateInput': Takes<
    lib.UpdateInput,
    {
      TableName: string;
      ConditionExpression?: string;
      ExpressionAttributeNames?: never;
      ReturnValuesOnConditionCheckFailure?: 'ALL_OLD' | 'NONE';
      UpdateExpression: string;
      Key: never;
      ExpressionAttributeValues?: never;
    }
  >;
  'lib.Backoff': Takes<lib.Backoff, { minSeconds?: number; maxSeconds?: number; factor?: number }>;
  'lib.ConsumerOptions': Takes<
    lib.ConsumerOptions,
    {
      scope: string;
      claims?: never;
      sqs?: never;
      queueUrl?: string;
      deadLetterQueueUrl?: string;
      key?: never;
      fingerprint?: never;
      claim?: 'first' | 'with-commit';
      leaseSeconds?: number;
      retentionSeconds?: number;
      maxAttempts?: number;
      backoff?: never;
      outage?: never;
      concurrency?: number;
      fifoPoison?: 'continue' | 'hold';
      onDuplicate?: never;
      abandoned?: 'run' | 'park';
      partialResponses?: false | true;
      observers?: never;
      schema?: never;
      parse?: never;
    }
  >;
  'lib.Keyed': GivesAndTakes<lib.Keyed, { body: unknown; record: unknown }>;
  'lib.Message': GivesAndTakes<
    lib.Message,
    {
      body: unknown;
      key: string;
      record: unknown;
      receives: number;
      sentAt: unknown;
      groupId: undefined | string;
    }
  >;
  'lib.Outage': GivesAndTakes<lib.Outage, { when: unknown; maxSeconds?: undefined | number }>;
  'lib.Jsonified': Gives<lib.Jsonified<never>, unknown>;
  'lib.StepOptions': Takes<lib.StepOptions, { abandoned?: 'run' | 'park' }>;
  'lib.attemptFor': Gives<typeof lib.attemptFor, object>;
  'lib.ConsumerMiddleware': GivesAndTakes<
    lib.ConsumerMiddleware<never>,
    { before: unknown; after: unknown; onError: unknown; eachMessage: unknown }
  >;
  'lib.consumeOnce': Gives<typeof lib.consumeOnce, object>;
  'lib.idempotentConsumer': Gives<typeof lib.idempotentConsumer, object>;
  'lib.LambdaHandler': Gives<lib.LambdaHandler, unknown>;
  'lib.ConfigurationError': Gives<
    lib.ConfigurationError,
    { scope?: undefined | string; key?: undefined | string }
  >;
  'lib.EffectKeyExpiredError': Gives<
    lib.EffectKeyExpiredError,
    { scope?: undefined | string; key?: undefined | string }
  >;
  'lib.FencedOutError': Gives<lib.FencedOutError, { scope?: undefined | string; key?: undefined | string }>;
  'lib.KeyReusedError': Gives<lib.KeyReusedError, { scope?: undefined | string; key?: undefined | string }>;
  'lib.NoKeyError': Gives<lib.NoKeyError, { scope?: undefined | string; key?: undefined | string }>;
  'lib.PoisonMessageError': Gives<
    lib.PoisonMessageError,
    { scope?: undefined | string; key?: undefined | string }
  >;
  'lib.RetryLaterError': Gives<
    lib.RetryLaterError,
    { afterSeconds: number; scope?: undefined | string; key?: undefined | string }
  >;
  'lib.StepUnknownError': Gives<
    lib.StepUnknownError,
    { scope?: undefined | string; key?: undefined | string }
  >;
  'lib.TransactionRejectedError': Gives<
    lib.TransactionRejectedError,
    { index: number; item: unknown; failures: unknown; scope?: undefined | string; key?: undefined | string }
  >;
  'lib.isTransient': Gives<typeof lib.isTransient, object>;
  'lib.Outcome': GivesAndTakes<
    lib.Outcome,
    { status: string; result?: unknown; notKept?: undefined | string; reason?: undefined | string }
  >;
  'lib.TraceCarrier': Gives<
    lib.TraceCarrier,
    {
      traceparent?: undefined | string;
      tracestate?: undefined | string;
      'x-amzn-trace-id'?: undefined | string;
    }
  >;
  'lib.HttpRequest': GivesAndTakes<
    lib.HttpRequest,
    { method: string; path: string; query: string; headers: unknown; bytes: unknown; original: unknown }
  >;
  'lib.MemoryClaims': Gives<
    lib.MemoryClaims,
    {
      sqs: unknown;
      items: unknown;
      seed: unknown;
      ambient: unknown;
      tableName: undefined | string;
      acquire: unknown;
      commit: unknown;
      renew: unknown;
      timeOut: unknown;
      recordSteps?: unknown;
      replaceSteps?: unknown;
      settle: unknown;
      release: unknown;
      park: unknown;
      markParked: unknown;
      markSent: unknown;
      extend: unknown;
      reopen: unknown;
      letGo: unknown;
      read: unknown;
    }
  >;
  'lib.MemoryClaimsOptions': Takes<lib.MemoryClaimsOptions, { clock?: never; keys?: never }>;
  'lib.memoryClaims': Gives<typeof lib.memoryClaims, object>;
  'lib.NativeAttributes': Gives<lib.NativeAttributes, unknown>;
  'lib.stateMachine': Gives<typeof lib.stateMachine, object>;
  'lib.keyFrom': Gives<typeof lib.keyFrom, object>;
  'lib.largeIntegersAsStrings': Gives<typeof lib.largeIntegersAsStrings, object>;
  'lib.SqsBatchResponse': GivesAndTakes<lib.SqsBatchResponse, { batchItemFailures: unknown }>;
  'lib.SqsEvent': GivesAndTakes<lib.SqsEvent, { Records: unknown }>;
  'lib.SqsMessageAttribute': GivesAndTakes<
    lib.SqsMessageAttribute,
    { stringValue?: undefined | string; binaryValue?: undefined | string; dataType: string }
  >;
  'lib.SqsRecord': GivesAndTakes<
    lib.SqsRecord,
    {
      messageId: string;
      receiptHandle: string;
      body: string;
      attributes: unknown;
      messageAttributes: unknown;
      eventSource?: undefined | string;
      eventSourceARN: string;
      awsRegion?: undefined | string;
      md5OfBody?: undefined | string;
      md5OfMessageAttributes?: undefined | null | string;
    }
  >;
  'lib.toSqsRecord': Gives<typeof lib.toSqsRecord, object>;
  'lib.MiddlewareRequest': GivesAndTakes<
    lib.MiddlewareRequest,
    { event: unknown; context: unknown; response: unknown; error: unknown }
  >;
  'lib.Observer': Gives<lib.Observer, unknown>;
  'lib.OnceEvent': GivesAndTakes<
    lib.OnceEvent,
    {
      type: string;
      scope: string;
      keyHash?: undefined | string;
      messageId?: undefined | string;
      queue?: undefined | string;
      tenant?: undefined | string;
      attempt?: undefined | number;
      fence?: undefined | number;
      step?: undefined | string;
      reason?: undefined | string;
      error?: unknown;
      trace?: unknown;
    }
  >;
  'lib.OnceEventType': Takes<
    lib.OnceEventType,
    | 'completed'
    | 'rejected'
    | 'parked'
    | 'claimed'
    | 'taken-over'
    | 'in-flight'
    | 'duplicate'
    | 'key-reused'
    | 'failed'
    | 'deferred'
    | 'outage'
    | 'park-failed'
    | 'fenced-out'
    | 'outcome-unrecorded'
    | 'store-unavailable'
    | 'unstarted'
    | 'follow-up-sent'
    | 'claiming'
    | 'starting'
    | 'settling'
    | 'parking'
    | 'sending'
    | 'answering'
    | 'step-started'
    | 'step-done'
    | 'step-failed'
    | 'step-skipped'
  >;
  'lib.LoggerLike': Takes<lib.LoggerLike, { info: never; warn: never; error: never }>;
  'lib.logTo': Gives<typeof lib.logTo, object>;
  'lib.emitMetrics': Gives<typeof lib.emitMetrics, object>;
  'lib.OpenTelemetryApi': GivesAndTakes<
    lib.OpenTelemetryApi,
    {
      trace: unknown;
      propagation: unknown;
      ROOT_CONTEXT: unknown;
      SpanKind: unknown;
      SpanStatusCode: unknown;
    }
  >;
  'lib.traceTo': Gives<typeof lib.traceTo, object>;
  'lib.LambdaResponse': GivesAndTakes<
    lib.LambdaResponse,
    {
      isBase64Encoded?: undefined | boolean;
      statusDescription?: undefined | string;
      headers?: unknown;
      multiValueHeaders?: unknown;
      statusCode: number;
      cookies?: unknown;
      body?: undefined | string;
    }
  >;
  'lib.AskedRequest': GivesAndTakes<lib.AskedRequest, { request: unknown; original: unknown }>;
  'lib.HttpReceiverOptions': Takes<
    lib.HttpReceiverOptions,
    {
      scope: string;
      caller: never;
      key?: never;
      requireKey?: false | true;
      fingerprint?: never;
      volatile?: never;
      methods?: never;
      record?: never;
      retentionSeconds?: number;
      maxBodyBytes?: number;
      claims?: never;
      sqs?: never;
      leaseSeconds?: number;
      observers?: never;
      schema?: never;
      parse?: never;
    }
  >;
  'lib.KeyedRequest': GivesAndTakes<lib.KeyedRequest, { body: unknown; request: unknown; original: unknown }>;
  'lib.ReceivedRequest': GivesAndTakes<
    lib.ReceivedRequest,
    {
      body: unknown;
      key: undefined | string;
      request: unknown;
      original: unknown;
      method?: undefined | string;
      path?: undefined | string;
      query?: undefined | string;
      headers?: unknown;
      bytes?: unknown;
    }
  >;
  'lib.ReceiverOptions': Takes<
    lib.ReceiverOptions,
    {
      scope: string;
      caller: never;
      key?: never;
      requireKey?: false | true;
      fingerprint?: never;
      volatile?: never;
      methods?: never;
      record?: never;
      retentionSeconds?: number;
      maxBodyBytes?: number;
      claims?: never;
      sqs?: never;
      leaseSeconds?: number;
      observers?: never;
      schema?: never;
      parse?: never;
    }
  >;
  'lib.RequestHandler': Gives<lib.RequestHandler, unknown>;
  'lib.idempotentReceiver': Gives<typeof lib.idempotentReceiver, object>;
  'lib.LambdaReceiver': Gives<lib.LambdaReceiver, unknown>;
  'lib.ReceiverMiddleware': GivesAndTakes<
    lib.ReceiverMiddleware<never>,
    { before: unknown; after: unknown; onError: unknown; eachRequest: unknown }
  >;
  'lib.receiveFetch': Gives<typeof lib.receiveFetch, object>;
  'lib.receiveHttp': Gives<typeof lib.receiveHttp, object>;
  'lib.receiveOnce': Gives<typeof lib.receiveOnce, object>;
  'lib.HttpResponse': Takes<
    lib.HttpResponse,
    {
      statusCode: number;
      headers?: never;
      multiValueHeaders?: never;
      cookies?: never;
      body?: never;
      isBase64Encoded?: false | true;
    }
  >;
  'lib.DynamoClaimsOptions': Takes<
    lib.DynamoClaimsOptions,
    { client?: never; tableName?: string; batching?: false | 'auto' }
  >;
  'lib.DynamoClient': GivesAndTakes<lib.DynamoClient, { send: unknown }>;
  'lib.dynamoClaims': Gives<typeof lib.dynamoClaims, object>;
  'lib.ClaimStore': Takes<
    lib.ClaimStore,
    {
      ambient: never;
      tableName: string;
      sqs?: never;
      acquire: never;
      commit: never;
      renew: never;
      timeOut: never;
      recordSteps?: never;
      replaceSteps?: never;
      settle: never;
      release: never;
      park: never;
      markParked: never;
      markSent: never;
      extend: never;
      reopen: never;
      letGo: never;
      read: never;
    }
  >;
  'testing.LocalAws': Gives<
    testing.LocalAws,
    {
      dynamoEndpoint: string;
      sqsEndpoint: string;
      region: string;
      credentials: unknown;
      env: unknown;
      dynamo: unknown;
      sqs: unknown;
      createClaimTable: unknown;
      createTable: unknown;
      createQueuePair: unknown;
      stop: unknown;
    }
  >;
  'testing.startLocalAws': Gives<typeof testing.startLocalAws, object>;
  'testing.CrashPoint': Takes<
    testing.CrashPoint,
    | 'parking'
    | 'claim'
    | 'work'
    | 'outcome'
    | `step-work:${string}`
    | `step-start:${string}`
    | `step-result:${string}`
  >;
  'testing.crashAfter': Gives<typeof testing.crashAfter, object>;
  'testing.DoomedProcess': Gives<testing.DoomedProcess, { claims: unknown; run: unknown }>;
  'testing.CrashOptions': Takes<testing.CrashOptions, { keys?: never }>;
  'testing.CrashRound': Gives<testing.CrashRound, { point: string; claims: unknown; deliver: unknown }>;
  'testing.crashAtEveryPoint': Gives<typeof testing.crashAtEveryPoint, object>;
  'testing.Delivered': Gives<testing.Delivered, { parked: unknown; answer: unknown }>;
  'testing.EventMessage': Takes<
    testing.EventMessage,
    {
      body: never;
      messageId?: string;
      groupId?: string;
      receives?: number;
      sentAt?: never;
      messageAttributes?: never;
    }
  >;
  'testing.EventRequest': Takes<
    testing.EventRequest,
    { method?: string; path?: string; headers?: never; body?: never }
  >;
  'testing.httpEvent': Gives<typeof testing.httpEvent, object>;
  'testing.lambdaContext': Gives<typeof testing.lambdaContext, object>;
  'testing.redeliver': Gives<typeof testing.redeliver, object>;
  'testing.sqsEvent': Gives<typeof testing.sqsEvent, object>;
  'testing.TestContext': Gives<
    testing.TestContext,
    {
      callbackWaitsForEmptyEventLoop: boolean;
      functionName: string;
      functionVersion: string;
      invokedFunctionArn: string;
      memoryLimitInMB: string;
      awsRequestId: string;
      logGroupName: string;
      logStreamName: string;
      getRemainingTimeInMillis: unknown;
      done: unknown;
      fail: unknown;
      succeed: unknown;
    }
  >;
  'testing.HandClock': Gives<testing.HandClock, { passSeconds: unknown }>;
  'testing.handClock': Gives<typeof testing.handClock, object>;
  'testing.InterleaveOptions': Takes<
    testing.InterleaveOptions,
    { orders?: number; seed?: number; claims: never }
  >;
  'testing.Interleaving': Gives<testing.Interleaving, { claims: unknown; step: unknown }>;
  'testing.interleave': Gives<typeof testing.interleave, object>;
  'testing.MemoryClaims': Gives<
    testing.MemoryClaims,
    {
      sqs: unknown;
      items: unknown;
      seed: unknown;
      ambient: unknown;
      tableName: undefined | string;
      acquire: unknown;
      commit: unknown;
      renew: unknown;
      timeOut: unknown;
      recordSteps?: unknown;
      replaceSteps?: unknown;
      settle: unknown;
      release: unknown;
      park: unknown;
      markParked: unknown;
      markSent: unknown;
      extend: unknown;
      reopen: unknown;
      letGo: unknown;
      read: unknown;
    }
  >;
  'testing.MemoryClaimsOptions': Takes<testing.MemoryClaimsOptions, { clock?: never; keys?: never }>;
  'testing.memoryClaims': Gives<typeof testing.memoryClaims, object>;
  'testing.MemorySqs': Gives<testing.MemorySqs, { send: unknown; sent: unknown; returned: unknown }>;
  'testing.MemorySqsOptions': Takes<testing.MemorySqsOptions, { maxReceiveCount?: number }>;
  'testing.memorySqs': Gives<typeof testing.memorySqs, object>;
  'testing.ReturnedMessage': Gives<
    testing.ReturnedMessage,
    { receiptHandle: string; visibleInSeconds: number }
  >;
  'testing.SentMessage': Gives<
    testing.SentMessage,
    {
      queueUrl: string;
      body: string;
      groupId: undefined | string;
      deduplicationId: undefined | string;
      attributes: unknown;
    }
  >;
  'infra.BundledFunctionProps': Takes<
    infra.BundledFunctionProps,
    {
      handler?: string;
      runtime?: never;
      timeout?: never;
      memorySize?: number;
      environment?: never;
      reservedConcurrentExecutions?: number;
      logRetention?: never;
      logGroup?: never;
      removalPolicy?: never;
      bundling?: never;
      vpc?: never;
      vpcSubnets?: never;
      securityGroups?: never;
      functionProps?: never;
    }
  >;
  'infra.AnyTable': Gives<infra.AnyTable, unknown>;
  'infra.ClaimTable': Gives<
    infra.ClaimTable,
    {
      table: unknown;
      grantClaims: unknown;
      grantRead: unknown;
      grantRelease: unknown;
      metricThrottledWrites: unknown;
    }
  >;
  'infra.ClaimTableProps': Takes<
    infra.ClaimTableProps,
    {
      tableName?: string;
      encryptionKey?: never;
      billing?: never;
      removalPolicy?: never;
      deletionProtection?: false | true;
    }
  >;
  'infra.GrantClaimsOptions': Takes<infra.GrantClaimsOptions, { batchedClaims?: false | true }>;
  'infra.IClaimTable': Takes<
    infra.IClaimTable,
    {
      table: never;
      grantClaims: never;
      grantRead: never;
      grantRelease: never;
      metricThrottledWrites: never;
      node: never;
      with: never;
    }
  >;
  'infra.ConsumerAlarms': Gives<
    infra.ConsumerAlarms,
    {
      deadLetters: unknown;
      stalled: unknown;
      crashing: unknown;
      inFlight: unknown;
      tableThrottled: unknown;
      outage: unknown;
      parked: unknown;
      fencedOut: unknown;
      outcomeUnrecorded: unknown;
      parkFailed: unknown;
      all: unknown;
    }
  >;
  'infra.ConsumerAlarmsProps': Takes<
    infra.ConsumerAlarmsProps,
    {
      queue: never;
      deadLetterQueue: never;
      claimTable: never;
      function: never;
      logGroup?: never;
      metricsScope?: string;
      topic?: never;
      stalledAfter?: never;
      outageThreshold?: number;
    }
  >;
  'infra.ConsumerQueueProps': Takes<
    infra.ConsumerQueueProps,
    {
      fifo?: false | true;
      queueName?: string;
      visibilityTimeout?: never;
      retentionPeriod?: never;
      deliveryDelay?: never;
      maxReceiveCount?: number;
      encryptionKey?: never;
      deadLetterRetentionPeriod?: never;
    }
  >;
  'infra.IdempotentConsumerProps': Takes<
    infra.IdempotentConsumerProps,
    {
      entry?: string;
      function?: never;
      queue?: never;
      deadLetterQueue?: never;
      claimTable?: never;
      batchSize?: number;
      maxBatchingWindow?: never;
      maxConcurrency?: number;
      provisionedPollers?: never;
      maxAttempts?: number;
      leaseSeconds?: number;
      claim?: 'first' | 'with-commit';
      batchedClaims?: false | true;
      retention?: never;
      redrives?: number;
      effectKeyLifetime?: never;
      metrics?: false | true;
      scope?: string;
      alarmTopic?: never;
      stalledAfter?: never;
      outageThreshold?: number;
      dashboard?: never;
      handler?: string;
      runtime?: never;
      timeout?: never;
      memorySize?: number;
      environment?: never;
      reservedConcurrentExecutions?: number;
      logRetention?: never;
      logGroup?: never;
      removalPolicy?: never;
      bundling?: never;
      vpc?: never;
      vpcSubnets?: never;
      securityGroups?: never;
      functionProps?: never;
      fifo?: false | true;
      queueName?: string;
      visibilityTimeout?: never;
      retentionPeriod?: never;
      deliveryDelay?: never;
      maxReceiveCount?: number;
      encryptionKey?: never;
      deadLetterRetentionPeriod?: never;
    }
  >;
  'infra.IdempotentConsumer': Gives<
    infra.IdempotentConsumer,
    {
      queue: unknown;
      deadLetterQueue: unknown;
      claimTable: unknown;
      function: unknown;
      alarms: unknown;
      dashboard: unknown;
      grantSendMessages: unknown;
      grantFollowUps: unknown;
      grantRedrive: unknown;
      grantCommit: unknown;
      metric: unknown;
    }
  >;
  'infra.IdempotentReceiver': Gives<
    infra.IdempotentReceiver,
    {
      claimTable: unknown;
      function: unknown;
      alarms: unknown;
      url: undefined | string;
      grantFollowUps: unknown;
      grantCommit: unknown;
      metric: unknown;
    }
  >;
  'infra.ConsumerMetric': Takes<
    infra.ConsumerMetric,
    | 'Completed'
    | 'Rejected'
    | 'Duplicate'
    | 'InFlight'
    | 'Deferred'
    | 'Unstarted'
    | 'FollowUpSent'
    | 'Failed'
    | 'Outage'
    | 'Parked'
    | 'KeyReused'
    | 'Takeover'
    | 'FencedOut'
    | 'StoreUnavailable'
    | 'ParkFailed'
    | 'OutcomeUnrecorded'
  >;
  'infra.ReceiverAlarms': Gives<
    infra.ReceiverAlarms,
    {
      crashing: unknown;
      tableThrottled: unknown;
      fencedOut: unknown;
      outcomeUnrecorded: unknown;
      all: unknown;
    }
  >;
  'infra.ReceiverAlarmsProps': Takes<
    infra.ReceiverAlarmsProps,
    { function: never; logGroup?: never; claimTable: never; metricsScope?: string; topic?: never }
  >;
  'infra.IdempotentReceiverProps': Takes<
    infra.IdempotentReceiverProps,
    {
      entry?: string;
      function?: never;
      timeout?: never;
      claimTable?: never;
      route?: never;
      urlAuthType?: never;
      retention?: never;
      leaseSeconds?: number;
      metrics?: false | true;
      scope?: string;
      alarmTopic?: never;
      handler?: string;
      runtime?: never;
      memorySize?: number;
      environment?: never;
      reservedConcurrentExecutions?: number;
      logRetention?: never;
      logGroup?: never;
      removalPolicy?: never;
      bundling?: never;
      vpc?: never;
      vpcSubnets?: never;
      securityGroups?: never;
      functionProps?: never;
    }
  >;
  'infra.ReceiverRoute': Takes<
    infra.ReceiverRoute,
    { httpApi: never; path: string; methods?: never; authorizer?: never }
  >;
  'sql.fromDrizzle': Gives<typeof sql.fromDrizzle, object>;
  'sql.fromKysely': Gives<typeof sql.fromKysely, object>;
  'sql.fromMysql2': Gives<typeof sql.fromMysql2, object>;
  'sql.fromPg': Gives<typeof sql.fromPg, object>;
  'sql.fromPrisma': Gives<typeof sql.fromPrisma, object>;
  'sql.PurgeOptions': Takes<sql.PurgeOptions, { maxRows?: number }>;
  'sql.SqlInbox': GivesAndTakes<sql.SqlInbox, { schema: string; once: unknown; purge: unknown }>;
  'sql.SqlInboxOptions': Takes<sql.SqlInboxOptions, { dialect: 'postgres' | 'mysql'; table?: string }>;
  'sql.sqlInbox': Gives<typeof sql.sqlInbox, object>;
  'sql.Sql': GivesAndTakes<sql.Sql, { isInTransaction?: unknown }>;
  'sql.SqlValue': Takes<sql.SqlValue, string | number>;
  'sql.mysql2Transaction': Gives<typeof sql.mysql2Transaction, object>;
  'sql.pgTransaction': Gives<typeof sql.pgTransaction, object>;
}>;
