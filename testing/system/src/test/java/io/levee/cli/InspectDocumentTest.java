package io.levee.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.levee.BrokerSetups;
import io.levee.Checkout;
import io.levee.activemq.schema.BrokerXid;
import io.levee.cli.console.Exit;
import io.levee.system.TestBroker;
import io.levee.system.TestBroker.Store;
import jakarta.jms.Message;
import jakarta.jms.Session;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.apache.activemq.ActiveMQXAConnectionFactory;
import org.apache.activemq.ScheduledMessage;
import org.apache.activemq.command.ActiveMQMessage;
import org.apache.activemq.command.ActiveMQQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the manual's inspections and edits in their order, on a broker's store. */
@Tag("slow")
final class InspectDocumentTest {

  private static final String FIELDS = "levee-cli/json-output.md";
  private static final List<String> PAGES =
      List.of("docs/operate/inspect.md", FIELDS, "docs/operate/edit.md", "docs/operate/xa.md");
  private static final Pattern WORD = Pattern.compile("([\"'])(.*?)\\1|(\\S+)");

  @TempDir private Path data;

  @Test
  void everyExampleSucceedsAndItsJsonFieldsAreDocumented() throws Exception {
    fill();
    String page = Files.readString(Checkout.file(FIELDS));
    List<String> examples = new ArrayList<>();
    for (String name : PAGES) {
      assertThat(examples.addAll(examples(name))).as("%s has examples", name).isTrue();
    }

    for (String example : examples) {
      Levee.Result result = Levee.run(arguments(example));
      assertThat(result.status()).as("%s: %s", example, result).isEqualTo(Exit.DONE);
      assertThat(result.text()).as(example).doesNotContain(" 0 messages", "\"changed\" : 0");
      if (example.contains("--json")) {
        new ObjectMapper()
            .readTree(result.text())
            .fieldNames()
            .forEachRemaining(field -> assertThat(page).contains("`" + field + "`"));
      }
    }
    assertThat(data.resolve("order.txt")).hasContent("order asia");
  }

  private static List<String> examples(String page) throws IOException {
    return Checkout.blocks(Files.readString(Checkout.file(page)), "sh").stream()
        .flatMap(block -> block.strip().lines())
        .map(String::strip)
        .toList();
  }

  private Object[] arguments(String line) {
    return WORD.matcher(line)
        .results()
        .skip(1)
        .map(word -> word.group(2) != null ? word.group(2) : word.group(3))
        .map(word -> word.startsWith("data/") ? data.resolve(word.substring(5)) : word)
        .toArray();
  }

  private void fill() throws Exception {
    try (TestBroker broker =
        BrokerSetups.forCommands(Store.LEVEE, data.resolve("levee"))
            .with(it -> it.setSchedulerSupport(true))
            .start()) {
      Session session = broker.connect("jms.clientID=app").createSession();
      session.createDurableSubscriber(session.createTopic("events"), "audit").close();
      session.createDurableSubscriber(session.createTopic("events"), "reports").close();
      session.createProducer(session.createQueue("invoices.old")).send(session.createMessage());
      for (String region : List.of("eu", "us", "asia")) {
        Message order = session.createTextMessage("order " + region);
        order.setStringProperty("region", region);
        session.createProducer(session.createQueue("orders")).send(order);
        session.createProducer(session.createTopic("events")).send(order);
        ((ActiveMQMessage) order).setOriginalDestination(new ActiveMQQueue("orders"));
        session.createProducer(session.createQueue("ActiveMQ.DLQ")).send(order);
      }
      Message job = session.createMessage();
      job.setLongProperty(ScheduledMessage.AMQ_SCHEDULED_DELAY, 86_400_000);
      session.createProducer(session.createQueue("orders")).send(job);
      prepareABranch(broker);
    }
  }

  private static void prepareABranch(TestBroker broker) throws Exception {
    Xid xid = BrokerXid.xid(BranchStore.branch(1));
    try (XAConnection connection =
        new ActiveMQXAConnectionFactory(broker.url()).createXAConnection()) {
      XASession session = connection.createXASession();
      session.getXAResource().start(xid, XAResource.TMNOFLAGS);
      session.createProducer(session.createQueue("orders")).send(session.createMessage());
      session.getXAResource().end(xid, XAResource.TMSUCCESS);
      session.getXAResource().prepare(xid);
    }
  }
}
