import java.time.Duration;
import java.util.*;
import java.util.function.Function;
import org.apache.kafka.common.serialization.*;
import org.apache.kafka.streams.*;
import org.apache.kafka.streams.kstream.*;
import org.apache.kafka.streams.processor.StateStore;

/** Prints seeded inputs and what Kafka Streams emits for them. See record.sh. */
public class Reference {
  record Input(String topic, String key, String value, long time) {}

  static final Map<String, Function<StreamsBuilder, KStream<?, ?>>> cases = new LinkedHashMap<>();
  static final ValueJoiner<Object, Object, String> pair = (l, r) -> l + "+" + r;

  static Duration ms(long n) { return Duration.ofMillis(n); }
  static int n(String value) { return Integer.parseInt(value); }
  static boolean even(String key, String value) { return value != null && n(value) % 2 == 0; }
  static String bucket(String key, String value) { return value == null ? null : "k" + n(value) % 3; }
  static KStream<String, String> left(StreamsBuilder b) { return b.stream("l"); }
  static KStream<String, String> right(StreamsBuilder b) { return b.stream("r"); }
  static KTable<String, String> table(StreamsBuilder b, String topic) { return b.table(topic); }
  static KGroupedStream<String, String> present(StreamsBuilder b) {
    return left(b).filter((k, v) -> v != null).groupByKey();
  }
  static String mean(String list) {
    if (list == null) return null;
    var values = Arrays.stream(list.split("\\+")).mapToInt(Reference::n);
    return "" + Math.round(values.average().orElseThrow() * 1000);
  }

  /**
   * With the default retention, a time window can expire before its final result is emitted, and a
   * session expires 1 ms before it closes.
   */
  static <V, S extends StateStore> Materialized<String, V, S> retained(long time) {
    return Materialized.<String, V, S>as("store").withRetention(ms(time));
  }

  static void stateless() {
    cases.put("filter", b -> left(b).filter(Reference::even));
    cases.put("filterNot", b -> left(b).filterNot(Reference::even));
    cases.put("map", b -> left(b).map((k, v) -> KeyValue.pair(v, k)));
    cases.put("mapValues", b -> left(b).mapValues((k, v) -> pair.apply(v, k)));
    cases.put("flatMap", b -> left(b).flatMap((k, v) -> List.of(KeyValue.pair(k, v), KeyValue.pair(v, k))));
    cases.put("flatMapValues", b -> left(b).flatMapValues(v -> v == null ? List.<String>of() : List.of(v.split(""))));
    cases.put("selectKey", b -> left(b).peek((k, v) -> {}).selectKey(Reference::bucket).repartition());
    cases.put("merge", b -> left(b).merge(right(b)));
    cases.put("branch", b -> {
      var parts = left(b).split(Named.as("p")).branch(Reference::even).branch((k, v) -> "k0".equals(k)).noDefaultBranch();
      return parts.get("p1").merge(parts.get("p2").mapValues(v -> v + "!"));
    });
    cases.put("table", b -> table(b, "l").filter(Reference::even).mapValues(v -> v + "!").toStream());
    cases.put("toTable", b -> left(b).selectKey(Reference::bucket).toTable().filterNot(Reference::even).toStream());
  }

  static void aggregations() {
    cases.put("count", b -> left(b).groupByKey().count().toStream());
    cases.put("groupBy", b -> left(b).groupBy(Reference::bucket).count().toStream());
    cases.put("sum", b -> left(b).groupByKey().reduce((x, y) -> "" + (n(x) + n(y))).toStream());
    cases.put("average", b -> left(b).groupByKey().reduce(pair::apply).toStream().mapValues(Reference::mean));
    cases.put("reduce", b -> left(b).groupByKey().reduce((x, y) -> even(x, y) ? null : x + "+" + y).toStream());
    cases.put("aggregate", b -> left(b).groupByKey().aggregate(() -> "7", (k, v, a) -> "" + (n(a) * 3 + n(v)) % 997).toStream());
    var tumbling = TimeWindows.ofSizeAndGrace(ms(10), ms(5));
    var sessions = SessionWindows.ofInactivityGapAndGrace(ms(4), ms(5));
    for (var name : List.of("update", "close")) {
      var emit = name.equals("close") ? EmitStrategy.onWindowClose() : EmitStrategy.onWindowUpdate();
      cases.put("tumbling-" + name, b -> present(b).windowedBy(tumbling).emitStrategy(emit).count(retained(1000)).toStream());
      cases.put("hopping-" + name, b -> present(b).windowedBy(tumbling.advanceBy(ms(4))).emitStrategy(emit).reduce(pair::apply, retained(1000)).toStream());
      cases.put("session-" + name, b -> present(b).windowedBy(sessions).emitStrategy(emit).reduce(pair::apply, retained(10)).toStream());
    }
    cases.put("session-average", b -> present(b).windowedBy(sessions).reduce(pair::apply, retained(10)).toStream().mapValues(Reference::mean));
    cases.put("session-count", b -> present(b).windowedBy(sessions).count(retained(10)).toStream());
    cases.put("tumbling-null-values", b -> left(b).groupByKey().windowedBy(tumbling).count().toStream());
  }

  static void joins() {
    var window = JoinWindows.ofTimeDifferenceAndGrace(ms(4), ms(5));
    cases.put("stream-table-inner", b -> left(b).join(table(b, "r"), pair));
    cases.put("stream-table-left", b -> left(b).leftJoin(table(b, "r"), pair));
    cases.put("stream-table-rekeyed", b -> left(b).selectKey(Reference::bucket).join(right(b).groupByKey().count(), pair));
    cases.put("stream-stream-inner", b -> left(b).join(right(b), pair, window));
    cases.put("stream-stream-left", b -> left(b).leftJoin(right(b), pair, window));
    cases.put("stream-stream-outer", b -> left(b).outerJoin(right(b), pair, window));
    cases.put("table-table-inner", b -> table(b, "l").join(table(b, "r"), pair).toStream());
    cases.put("table-table-left", b -> table(b, "l").leftJoin(table(b, "r"), pair).toStream());
    cases.put("table-table-outer", b -> table(b, "l").outerJoin(table(b, "r"), pair).toStream());
    cases.put("view-inner", b -> { var t = table(b, "l"); return t.join(t.mapValues(v -> "x" + v), pair).toStream(); });
    cases.put("view-self", b -> { var t = table(b, "l"); return t.outerJoin(t, pair).toStream(); });
    cases.put("view-filters-inner", b -> { var t = table(b, "l"); return t.filter(Reference::even).join(t.filterNot(Reference::even), pair).toStream(); });
    cases.put("view-filters-left", b -> { var t = table(b, "l"); return t.filter(Reference::even).leftJoin(t.filterNot(Reference::even), pair).toStream(); });
    cases.put("view-filters-outer", b -> { var t = table(b, "l"); return t.filter(Reference::even).outerJoin(t.filterNot(Reference::even), pair).toStream(); });
    cases.put("view-of-join", b -> { var t = table(b, "l"); return t.join(t.leftJoin(table(b, "r"), pair), pair).toStream(); });
    cases.put("view-stream", b -> { var t = table(b, "l"); return t.toStream().mapValues(v -> v).join(t.mapValues(v -> "x" + v), pair); });
    cases.put("view-count", b -> { var t = left(b).groupByKey().count(); return t.join(t.mapValues(v -> "x" + v), pair).toStream(); });
    cases.put("two-tables-of-a-stream", b -> { var s = left(b); return s.toTable().join(s.groupByKey().count(), pair).toStream(); });
    cases.put("stream-own-count", b -> { var s = left(b); return s.leftJoin(s.groupByKey().count(), pair); });
    cases.put("repartition-left", b -> left(b).repartition().mapValues(v -> v).repartition().leftJoin(table(b, "r"), pair));
    cases.put("repartition-inner", b -> left(b).repartition().selectKey(Reference::bucket).join(table(b, "r"), pair));
  }

  static List<Input> inputs(long seed, int count, int maxDelay, int nullPercent) {
    var random = new Random(seed);
    var inputs = new ArrayList<Input>();
    long now = 0;
    for (int i = 0; i < count; i++) {
      now += random.nextInt(3);
      long delay = random.nextBoolean() ? random.nextInt(maxDelay + 1) : 0;
      String key = random.nextInt(200) < nullPercent ? null : "k" + random.nextInt(3);
      String value = random.nextInt(100) < nullPercent ? null : "" + i;
      inputs.add(new Input(random.nextInt(100) < 55 ? "l" : "r", key, value, Math.max(0, now - delay)));
    }
    // These close all windows.
    inputs.add(new Input("l", "end", "0", now + 100));
    inputs.add(new Input("r", "end", "0", now + 100));
    return inputs;
  }

  static String text(Object key) {
    return key instanceof Windowed<?> w ? w.key() + "/" + w.window().start() + "/" + w.window().end() : "" + key;
  }

  static List<String> run(String name, List<Input> inputs, String directory) {
    var builder = new StreamsBuilder();
    cases.get(name).apply(builder).map((k, v) -> KeyValue.pair(text(k), "" + v)).to("out");
    var config = new Properties();
    config.put("state.dir", directory);
    config.put("default.key.serde", Serdes.StringSerde.class);
    config.put("default.value.serde", Serdes.StringSerde.class);
    config.put("statestore.cache.max.bytes", 0);
    config.put(StreamsConfig.InternalConfig.EMIT_INTERVAL_MS_KSTREAMS_OUTER_JOIN_SPURIOUS_RESULTS_FIX, 0L);
    config.put(StreamsConfig.InternalConfig.EMIT_INTERVAL_MS_KSTREAMS_WINDOWED_AGGREGATION, 0L);
    var topology = builder.build();
    var description = topology.describe().toString();
    try (var driver = new TopologyTestDriver(topology, config)) {
      for (var input : inputs) {
        if (!description.contains("[" + input.topic + "]")) continue;
        driver.createInputTopic(input.topic, new StringSerializer(), new StringSerializer())
            .pipeInput(input.key, input.value, input.time);
      }
      return driver.createOutputTopic("out", new StringDeserializer(), new StringDeserializer())
          .readRecordsToList().stream().map(r -> r.key() + "," + r.value() + "," + r.timestamp()).toList();
    }
  }

  public static void main(String[] args) {
    stateless();
    aggregations();
    joins();
    var sets = new TreeMap<>(Map.of(
        "unordered", inputs(1, 120, 5, 0), "late", inputs(2, 300, 22, 0), "nulls", inputs(3, 120, 12, 25)));
    sets.forEach((set, inputs) -> {
      var lines = inputs.stream().map(i -> i.topic + "," + i.key + "," + i.value + "," + i.time).toList();
      System.out.println(set + " input " + String.join(" ", lines));
      for (var name : cases.keySet()) {
        // One set is enough for operators without windows.
        if (!set.equals("nulls") && !name.matches("(tumbling|hopping|session|stream-stream).*")) continue;
        System.out.println(set + " " + name + " " + String.join(" ", run(name, inputs, args[0])));
      }
    });
  }
}
