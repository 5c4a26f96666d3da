package io.levee.faults.spring;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;

/** Threads that post orders and record the responses. No order is sent twice. */
final class OrderLoad implements AutoCloseable {

  final Set<Long> confirmed = ConcurrentHashMap.newKeySet();

  /** The error of each other order, which may have committed all the same. */
  final Map<Long, String> failed = new ConcurrentHashMap<>();

  private final HttpClient client =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<Future<Void>> senders = new ArrayList<>();
  private final AtomicLong ids = new AtomicLong();
  private final URI orders;
  private volatile boolean running;

  OrderLoad(URI orders) {
    this.orders = orders;
  }

  void start(int count) {
    running = true;
    while (senders.size() < count) {
      senders.add(threads.submit(this::send));
    }
  }

  void awaitConfirmations(int more) throws Exception {
    int target = confirmed.size() + more;
    Await.until(more + " confirmations", () -> confirmed.size() >= target);
  }

  /** Waits for the outstanding responses. */
  void stop() throws InterruptedException, ExecutionException {
    running = false;
    for (Future<Void> sender : senders) {
      sender.get();
    }
    senders.clear();
  }

  private Void send() throws InterruptedException {
    while (running) {
      long id = ids.incrementAndGet();
      try {
        post(id);
        confirmed.add(id);
      } catch (IOException e) {
        failed.put(id, e.toString());
        Thread.sleep(500 + id % 10 * 100); // leaves the processors to the restart
      }
    }
    return null;
  }

  private void post(long id) throws IOException, InterruptedException {
    String order =
        "{\"id\":%s,\"product\":%s,\"quantity\":%s}".formatted(id, 1 + id % 3, 1 + id % 7);
    HttpRequest request =
        HttpRequest.newBuilder(orders)
            .header("Content-Type", "application/json")
            .timeout(Duration.ofMinutes(1))
            .POST(HttpRequest.BodyPublishers.ofString(order))
            .build();
    HttpResponse<String> response = client.send(request, HttpResponse.BodyHandlers.ofString());
    if (response.statusCode() / 100 != 2) {
      throw new IOException("Status " + response.statusCode() + ": " + response.body());
    }
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }
}
