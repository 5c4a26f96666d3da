package io.levee.activemq.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.levee.Checkout;
import io.levee.Commands;
import io.levee.activemq.FaultCase;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.store.PersistenceAdapter;
import org.apache.activemq.store.kahadb.KahaDBPersistenceAdapter;
import org.junit.jupiter.api.AfterEach;

/** Brokers on an old store beside the Levee broker, with the same data directory and address. */
abstract class MigrationCase extends FaultCase {

  private final List<BrokerService> started = new ArrayList<>();

  /** Applied to every broker on an old store. */
  void configure(BrokerService service) {}

  final BrokerService startOld(PersistenceAdapter store) throws Exception {
    BrokerService service = oldBroker(store);
    service.addConnector(address());
    service.start();
    return service;
  }

  /** Has no connector, so it can run beside the Levee broker. */
  final BrokerService oldBroker(PersistenceAdapter store) throws Exception {
    BrokerService service = newBroker("fault");
    service.setDataDirectoryFile(directory.resolve("data").toFile());
    service.setPersistenceAdapter(store);
    configure(service);
    started.add(service);
    return service;
  }

  final void stopOld() throws Exception {
    for (BrokerService service : started) {
      service.stop();
    }
    started.clear();
  }

  @AfterEach
  final void stopOldAtTheEnd() throws Exception {
    stopOld();
  }

  final void sendThrough(PersistenceAdapter store, String... texts) throws Exception {
    startOld(store);
    send(texts);
    stopOld();
  }

  final Throwable oldRefusal(PersistenceAdapter store) throws Exception {
    Throwable refusal = catchThrowable(oldBroker(store)::start);
    stopOld();
    assertThat(refusal).as("the broker started on the old store").isNotNull();
    return refusal;
  }

  final KahaDBPersistenceAdapter kahaDb(String path) {
    KahaDBPersistenceAdapter store = new KahaDBPersistenceAdapter();
    store.setDirectory(directory.resolve(path).toFile());
    store.setJournalMaxFileLength(1 << 20);
    return store;
  }

  /** The store of the {@code activemq.xml} that comes with ActiveMQ. */
  final KahaDBPersistenceAdapter stockKahaDb() {
    return kahaDb("data/kahadb");
  }

  final void copyAndRetire(PersistenceAdapter store) {
    adapter.setCopyFrom(store);
    adapter.setRetireCopyFrom(true);
  }

  /** Runs the manual's command on {@code path}, which is relative to the test's directory. */
  final void undoRetirement(String path) throws IOException {
    String[] words =
        documented("Undo the retirement", "sh").lines().toList().getLast().split(" ", -1);
    assertThat(words).hasSize(3).startsWith("bin/levee").endsWith("\"$OLD\"");
    Commands.succeed(words[1], directory.resolve(path));
  }

  /** The first block in {@code language} after {@code heading} of rollback.md. */
  static String documented(String heading, String language) throws IOException {
    return documented(heading, language, "rollback.md");
  }

  static String documented(String heading, String language, String name) throws IOException {
    String page = Checkout.page("operate/" + name);
    Matcher block = Pattern.compile("(?s)```" + language + "\n(.*?)```").matcher(page);
    assertThat(block.find(page.indexOf("# " + heading + "\n"))).isTrue();
    return block.group(1);
  }
}
