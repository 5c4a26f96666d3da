package io.levee.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.BrokerSetups;
import io.levee.cli.FileTree;
import io.levee.cli.Levee;
import io.levee.system.TestBroker;
import io.levee.system.TestBroker.Store;
import jakarta.jms.Session;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The reading commands on the store of a running broker. */
@Tag("slow")
final class BrokerInspectionTest extends InspectionCase {

  @Test
  void aRunningBrokerAndItsBackupShowWhatTheStoppedStoreShows() throws Exception {
    List<Object> running;
    try (TestBroker broker = BrokerSetups.forCommands(Store.LEVEE, store).start()) {
      Session session = broker.connect("jms.clientID=app").createSession();
      session.createDurableSubscriber(session.createTopic("events"), "audit").close();
      session
          .createProducer(session.createTopic("events"))
          .send(session.createTextMessage("event"));
      for (String body : List.of("first", "large".repeat(700_000))) {
        session.createProducer(session.createQueue("orders")).send(session.createTextMessage(body));
      }
      running = contents(store, "running store");
      backUp();
    }
    Map<Path, String> before = FileTree.state(backup);

    assertThat(running.toString()).contains("first", "audit");
    assertThat(contents(backup, "backup")).isEqualTo(running);
    assertThat(contents(store, "")).isEqualTo(running);
    assertThat(FileTree.state(backup)).isEqualTo(before);
  }

  @Test
  void onlyAStoppedStoreIsExportedAsTheBrokersLastState() throws Exception {
    try (TestBroker broker = BrokerSetups.forCommands(Store.LEVEE, store).start()) {
      Session session = broker.connect("jms.clientID=app").createSession();
      session.createProducer(session.createQueue("orders")).send(session.createTextMessage("1"));
      backUp();

      assertRefused("export DIR --kahadb FILE", store, "is running", "Stop", "--snapshot");
      assertThat(root).isDirectoryNotContaining("glob:**/file*");
      assertStale("export DIR --snapshot --kahadb FILE", store, "still running");
      assertStale("export DIR FILE", store, "still running");
    }
    String takenAt = json("stats DIR", backup).at("/snapshot/takenAt").asText();
    assertStale("export DIR --kahadb FILE", backup, "the backup of " + takenAt);
    assertStale("export DIR FILE", backup, "the backup of " + takenAt);

    Levee.Result stopped = succeed("export DIR --kahadb FILE", store);
    assertThat(stopped.text()).contains("<kahaDB", "Retired");
    assertThat(stopped.err()).noneMatch(line -> line.contains("are missing"));
  }

  private void assertStale(String line, Path directory, String words) throws IOException {
    Levee.Result result = succeed(line, directory);
    assertThat(result.err()).anyMatch(it -> it.contains(words) && it.contains("are missing"));
    assertThat(result.text()).contains("1 message").doesNotContain("<kahaDB", "Retired");
    Files.move(file, Files.createTempDirectory(root, "done").resolve("export"));
  }
}
