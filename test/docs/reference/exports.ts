/**
 * The supported exports of each entry of the package. The API page lists these.
 * To remove or rename one is a break, which needs an upgrade step in the changelog.
 */
export const supportedExports = {
  ordeal: `
    sometimes system handled aggregate join latest activityKindNames groupActivityNames property
    flow mockDependencyTrial explain hunt run shrink trial readPlan scenario faultKind
    randomFaultKindNames faultKindNames RequestContext SetUp HttpRequest Excuse Anomalies
    Exercised SystemDefinition SystemEvent SystemInstance SystemTrial SystemScenario
    SystemScenarioInput Verdict InvalidInputError FaultContext Handled LoadContext LoadRecord
    Aggregate Expectation Join Latest Property Warning RealMachine Dependency DependencyTrial
    DependencyWrite RunningDependency Protocol HttpCall HttpResponse StubResponse EndSource Entry
    Flow FlowDestination FlowEnd FlowRecord RowContext OpenOperation ProcessTrial OwnProgram
    DependencyTrialOverrides Explained ExplainOptions HuntOptions RunOptions ShrinkOptions
    TrialInput AnyOutcome FaultKind Fault FaultKindName TrialResult ViolationReport TrialOutcome
    ServiceScenarioInput Plan Scenario ScenarioInput`,
  'ordeal/process': `
    brokers finished operation report sometimes always unreachable OpenOperation ProcessTrial Told`,
  'ordeal/sim': `
    kafkaNode defaultNodeSettings nodeProgram installGuard Host Program RunningProgram NodeConfig
    NodeSettings NodeProgramOptions CodeProbe Crash SourceSite EscapeError Machine MachineOptions
    World WorldOptions`,
  'ordeal/client': `
    connect Admin GroupAdmin Consumer ConsumerOptions ClientError GroupConsumer
    GroupConsumerOptions Producer ProducerOptions ProducerRecord ClientOptions KafkaClient
    ConnectOptions`,
  'ordeal/cluster': `
    cluster Condition Fault ClusterState FaultReport Cluster InjectedFault ClusterOptions`,
  'ordeal/test': `assertPasses AssertPassesOptions`,
  'ordeal/vitest': `trials TrialsOptions`,
  'ordeal/fast-check': `plans`,
  'ordeal/checkers': `
    operationEvidence readEvidence recordEvidence reportEvidence eventEvidence sendEvidence
    property HttpEvent ProcessEnd ProcessReport History AdminEvent AssignmentEvent CommitEvent
    DeliveryEvent MembershipEvent ObservedEvent ObservedHistory ProduceEvent TransactionEvent
    Finding Invariant Proof Report Evidence Property OwnRecord Poll Send Operation ClusterEvent
    ProcessEvent Case Checker OwnChecks Violation`,
  'ordeal/postgres': `postgres DatabaseOptions PostgresOptions SqlInvariant DependencyMachine`,
  'ordeal/mongodb': `mongodb MongodbOptions MongoInvariant DependencyMachine`,
  'ordeal/mysql': `mysql MysqlOptions SqlInvariant DependencyMachine`,
  'ordeal/schema-registry': `
    schemaRegistry DeclaredSchema SchemaRegistryOptions CompatibilityLevel SchemaReference
    SchemaType DependencyMachine`,
  'ordeal/streams': `
    Consumed StreamsBuilder EmitStrategy KGroupedStream Materialized WindowedKStream Joined Joiner
    Serde Serdes Grouped KStream Produced KTable TopologyError JoinWindows SessionWindows
    TimeWindows Windowed DropReason Topology DecodeErrorAction StreamsConfig StreamsError
    KafkaStreams`,
  'ordeal/redis': `redis DependencyMachine`,
};

/**
 * The types that users write or read, with the members that the API page shows. `*` is all members.
 * A member that is left out here is either Ordeal's own, or left to the type declarations.
 */
export const shownMembers: Readonly<Record<string, string>> = {
  Flow: '*',
  FlowRecord: '*',
  Handled: 'name from except',
  Aggregate: 'name from to compute key filter time window emit delivery result',
  Join: 'left right to type window value name delivery result',
  Latest: 'from to value key filter result name',
  LoadContext: '*',
  LoadRecord: '*',
  RequestContext: '*',
  HttpRequest: '*',
  HttpResponse: '*',
  HttpCall: '*',
  StubResponse: '*',
  RealMachine: '*',
  TrialInput: '*',
  RunOptions: 'seeds strict complete',
  HuntOptions: '*',
  ShrinkOptions: '*',
  ExplainOptions: 'futures seed plan runs strict',
  TrialOutcome: 'result plan history thrown',
  TrialResult: 'scenario seed verdict reason violations suspicions warnings gaps faults digest',
  ViolationReport: 'property about at evidence brokeWith',
  Plan: 'scenario seed faults workload activities points cluster topics phases network',
  Property: 'name sentence say risk headline appliesWhen tier follows',
  Excuse: '*',
  FaultKind: 'fault',
  FaultContext: 'world topology health reconfigure',
  Dependency: `
    kind standIn packages port isDurable survivesPowerLoss reportsWrites env commandEnv protocol
    create`,
  DependencyTrial: 'name wrote originOf giveUp',
  DependencyWrite: '*',
  RunningDependency: 'program isReady whyNotReady end finish dispose',
  Protocol: '*',
  SystemDefinition: '*',
  SystemInstance: '*',
  SystemTrial: '*',
  OpenOperation: '*',
  World: 'addMachine machine schedule runUntil runWhile now digest failure',
  WorldOptions: 'seed startMs tieBreak network',
  Machine: 'start stop crash powerLoss pause resume restart wipe',
  Host: 'machine clock timers random network disk log exit',
  KafkaClient: 'producer transactionalProducer consumer groupConsumer admin groupAdmin close',
  ConnectOptions: 'brokers clientId host',
  Producer: 'sendAsync send flush close',
  Consumer: 'assign seek poll waitForRecords pause resume close',
  GroupConsumer: 'subscribe poll waitForRecords commit assignment seek close',
  Cluster: `
    brokers bootstrap listeners control inject play faults endFaults state waitFor addBroker
    removeBroker close`,
  Condition: '*',
  InjectedFault: 'end id phase affected effect why',
  AssertPassesOptions: '*',
  TrialsOptions: '*',
  OwnChecks: '*',
  Case: 'history wasAffected endUs',
  History: 'observed records processes operations sends polls',
  ObservedHistory: 'events of',
  ProduceEvent: 'machine atUs topic partition offset count acks transactionalId',
  DeliveryEvent: 'machine atUs topic partition from to count',
  CommitEvent: 'machine atUs group topic partition offset transactionalId',
  OwnRecord: 'topic partition offset key value timestamp',
  ProcessReport: '*',
  Finding: 'about atUs partition evidence excusedBy allowedBy',
  Invariant: 'onResponse onRequest onReceive on observe',
  PostgresOptions: '*',
  SqlInvariant: '*',
  MongodbOptions: '*',
  MongoInvariant: '*',
  MysqlOptions: '*',
  SchemaRegistryOptions: '*',
  DeclaredSchema: '*',
  SchemaReference: '*',
  KafkaStreams: 'run close dropped',
  StreamsConfig: '*',
  StreamsBuilder: '*',
  Consumed: '*',
  KStream: '*',
  KTable: '*',
  KGroupedStream: 'count sum average reduce aggregate windowedBy',
  WindowedKStream: 'emitStrategy',
  Materialized: '*',
  Joined: '*',
  TimeWindows: 'ofSizeAndGrace ofSizeWithNoGrace advanceBy',
  SessionWindows: 'ofInactivityGapAndGrace ofInactivityGapWithNoGrace',
  JoinWindows: 'ofTimeDifferenceAndGrace ofTimeDifferenceWithNoGrace',
  Serde: '*',
};
