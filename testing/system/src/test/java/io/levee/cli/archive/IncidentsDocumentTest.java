package io.levee.cli.archive;

import static io.levee.Jms.delayed;
import static io.levee.cli.archive.Archiving.archivingTo;
import static io.levee.cli.archive.Archiving.awaitArchived;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.Checkout;
import io.levee.cli.Levee;
import io.levee.system.TestBroker;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.activemq.command.ActiveMQQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the incident page's entries on messages beside a real broker, and compares the output. */
@Tag("slow")
final class IncidentsDocumentTest {

  private static final ActiveMQQueue ORDERS = new ActiveMQQueue("orders");

  @TempDir private Path root;

  @Test
  void theCommandsPrintWhatThePageShows() throws Exception {
    try (TestBroker broker =
        archivingTo(root.resolve("mnt/archive"), root.resolve("data/levee"))
            .with(service -> service.setSchedulerSupport(true))
            .start()) {
      awaitArchived(broker);
      Session shop = broker.connect("").createSession(Session.SESSION_TRANSACTED);
      for (int order = 1001; order <= 1200; order++) {
        send(
            shop,
            "{\"order\":%d,\"total\":%s}".formatted(order, order == 1001 ? "\"n/a\"" : 25),
            0);
      }
      send(shop, "{\"order\":1042,\"remind\":true}", 86_400_000);
      shop.commit();
      assertThat(worker(broker).receive(60_000)).as("the worker hangs with it").isNotNull();

      run("A queue grows");
      run("A poison message");

      Session session = broker.connect("").createSession(Session.SESSION_TRANSACTED);
      MessageConsumer restarted = session.createConsumer(ORDERS);
      for (int order = 1002; order <= 1010; order++) {
        assertThat(restarted.receive(60_000).getBody(String.class)).contains(":" + order);
      }
      session.commit();
      session.close();
      awaitArchived(broker);
      run("Find one message");
    }
  }

  private static MessageConsumer worker(TestBroker broker) throws JMSException {
    return broker
        .connect("jms.clientID=billing-2&jms.prefetchPolicy.all=10")
        .createSession(Session.SESSION_TRANSACTED)
        .createConsumer(ORDERS);
  }

  private static void send(Session session, String text, long delay) throws JMSException {
    session.createProducer(ORDERS).send(delayed(session, text, delay));
  }

  private void run(String heading) throws IOException {
    String section =
        Checkout.page("operate/incidents.md")
            .split("## " + heading + "\\R", 2)[1]
            .split("\\R## ", 2)[0];
    List<String> examples =
        Checkout.blocks(section, "console").stream()
            .flatMap(block -> Stream.of(block.split("(?m)^\\$ levee ")).skip(1))
            .toList();
    assertThat(examples).as(heading).isNotEmpty();
    for (String example : examples) {
      List<String> lines = example.lines().toList();
      Levee.Result result =
          Levee.run(
              Stream.of(lines.get(0).split(" "))
                  .map(
                      word -> word.matches("data/.*|/mnt/.*|.*\\.jsonl") ? root + "/" + word : word)
                  .map(word -> word.replace("'", ""))
                  .toArray());
      List<String> shown = lines.stream().skip(1).map(this::stable).toList();
      assertThat(result.out().stream().map(line -> stable(line) + "\n").collect(joining()))
          .as("%s", result)
          .matches(
              shown.stream()
                  .map(line -> line.equals("…") ? "(?:.*\n)*" : Pattern.quote(line) + "\n")
                  .collect(joining()));
    }
  }

  /** Masks what differs between two runs. A message's size depends on the host's name. */
  private String stable(String line) {
    return line.replace(root.toString(), "/opt/activemq")
        .replaceAll("ID:\\S+-\\d+:", "ID:")
        .replaceAll("\\d{4}-\\S+Z", "TIME")
        .replaceAll("127.0.0.1:\\d+", "ADDRESS")
        .replaceAll("\\d+,\\d{3}", "BYTES");
  }
}
