/**
 * The supported exports of each entry of the package. The API page shows these, in this order.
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
