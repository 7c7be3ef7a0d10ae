import java.io.*;
import java.net.*;
import java.nio.ByteBuffer;
import java.nio.channels.*;
import java.nio.file.*;
import java.security.SecureRandom;
import java.util.*;
import java.util.concurrent.*;

/** Starts as a framework does, creates a Kafka client, and then tells the driver what it sees. */
public class Probe {
  static boolean has(String feature) {
    return List.of(System.getenv("FEATURES").split(",")).contains(feature);
  }

  /** Writes through a mapping, unmaps it, waits, and returns the file's content. */
  static String storeThroughMapping(Path path) throws Exception {
    try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
      ByteBuffer mapped = file.getChannel().map(FileChannel.MapMode.READ_WRITE, 0, 5);
      mapped.put("hello".getBytes());
      var field = Class.forName("sun.misc.Unsafe").getDeclaredField("theUnsafe");
      field.setAccessible(true);
      field.getType().getMethod("invokeCleaner", ByteBuffer.class).invoke(field.get(null), mapped);
    }
    Thread.sleep(1500);
    return Files.readString(path);
  }

  /** By reflection, because this file is also compiled for Java 17, which has platform threads only. */
  static ThreadFactory virtualThreads() throws Exception {
    if (Runtime.version().feature() < 21) return Executors.defaultThreadFactory();
    Object builder = Thread.class.getMethod("ofVirtual").invoke(null);
    return (ThreadFactory) Class.forName("java.lang.Thread$Builder").getMethod("factory").invoke(builder);
  }

  public static void main(String[] args) throws Exception {
    Map<String, Object> seen = new TreeMap<>();
    Set<String> asked = new ConcurrentSkipListSet<>();
    Thread.currentThread().setContextClassLoader(new ClassLoader() {
      @Override
      public Class<?> loadClass(String name) throws ClassNotFoundException {
        if (name.contains(".consumer.")) asked.add(name.substring(name.lastIndexOf('.') + 1));
        return super.loadClass(name);
      }
    });
    seen.put("generatedAtStart", UUID.randomUUID());
    seen.put("startedMs", System.currentTimeMillis());
    Map<String, Random> generators = Map.of("held", new Random(), "secure", new SecureRandom(),
        "drbg", SecureRandom.getInstance("DRBG"), "local", ThreadLocalRandom.current());
    generators.values().forEach(Random::nextInt);
    SplittableRandom splittable = new SplittableRandom();
    if (!has("late")) Math.random();
    // One virtual thread runs both tasks, and is parked between them.
    ExecutorService virtual = Executors.newSingleThreadExecutor(virtualThreads());
    virtual.submit(() -> ThreadLocalRandom.current().nextLong()).get();

    Path temporary = Files.createTempDirectory(Path.of("/tmp"), "probe");
    Files.writeString(temporary.resolve("note"), "abcdef");
    temporary.resolve("note").toFile().setExecutable(true);
    FileChannel note = FileChannel.open(temporary.resolve("note"), StandardOpenOption.READ, StandardOpenOption.WRITE);
    note.position(2).lock();
    Object inode = Files.getAttribute(temporary.resolve("note"), "unix:ino");
    Path journal = Path.of(System.getenv("DATA"), "journal");
    seen.put("recovered", Files.exists(journal) ? Files.readString(journal) : "");
    seen.put("listed", has("list") ? new File(System.getenv("DATA")).list().length : 0);
    seen.put("linked", has("link") ? Files.readString(Path.of("current").toRealPath()) : "");
    if (has("folder")) seen.put("folderMs", new File(System.getenv("DATA"), "lock").lastModified());
    if (has("map")) seen.put("mapped", storeThroughMapping(temporary.resolve("mapped")));
    DatagramSocket udp = has("udp") ? new DatagramSocket() : null;
    Pipe pipe = Pipe.open();
    Selector selector = Selector.open();
    pipe.source().configureBlocking(false).register(selector, SelectionKey.OP_READ);
    ServerSocket server = new ServerSocket(8080);

    Socket driver = new Socket("driver", 7000);
    PrintStream out = new PrintStream(driver.getOutputStream(), false);
    BufferedReader in = new BufferedReader(new InputStreamReader(driver.getInputStream()));
    out.print("settings\n");
    seen.put("settings", in.readLine());
    seen.put("preloaded", String.join(" ", asked));
    seen.put("generatedAfterInputs", Arrays.hashCode(SecureRandom.getSeed(8)));

    long deadlineMs = new org.apache.kafka.clients.NetworkClient().deadlineMs;
    Thread.sleep(500);
    seen.put("hasTimedOut", System.currentTimeMillis() > deadlineMs);
    seen.put("initialized", System.getProperty("initialized", "none"));
    seen.put("nowMs", System.currentTimeMillis());
    generators.forEach((name, one) -> seen.put(name, one.nextLong()));
    seen.put("splittable", splittable.nextLong());
    seen.put("ofVirtualThread", virtual.submit(() -> ThreadLocalRandom.current().nextLong()).get());
    seen.put("math", Math.random());
    seen.put("uuid", UUID.randomUUID());
    Thread thread = new Thread(() -> seen.put("ofNewThread", ThreadLocalRandom.current().nextLong()));
    thread.start();
    thread.join();
    ByteBuffer rest = ByteBuffer.allocate(9);
    int length = note.read(rest);
    seen.put("note", new String(rest.array(), 0, length) + Files.isExecutable(temporary.resolve("note")));
    seen.put("hasInode", inode.equals(Files.getAttribute(temporary.resolve("note"), "unix:ino")));
    String tryLock = "import fcntl, sys; fcntl.lockf(open(sys.argv[1], 'r+'), fcntl.LOCK_EX | fcntl.LOCK_NB)";
    seen.put("isLocked", new ProcessBuilder("/usr/bin/python3", "-S", "-c", tryLock, temporary + "/note").start().waitFor() != 0);
    pipe.sink().write(ByteBuffer.allocate(1));
    seen.put("selected", selector.select(100));
    new Socket("localhost", 8080).close();
    server.accept().close();
    seen.put("temporaries", new File("/tmp").list((folder, name) -> name.startsWith("probe")).length);
    if (has("journal")) Files.writeString(journal, seen.get("recovered") + "x");
    if (has("list")) Files.createTempFile(journal.getParent(), "spool", "");
    if (has("folder")) Thread.sleep(new Random().nextInt(1000));
    if (has("folder")) new File(System.getenv("DATA"), "lock").mkdir();
    out.print(seen + "\n");
    Thread.sleep(Long.MAX_VALUE);
    if (udp != null) udp.close();
  }
}
