package io.levee.activemq;

import static io.levee.BrokerSetups.adapterView;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.Checkout;
import io.levee.leveldb.engine.directory.NumberedFiles;
import io.levee.system.TestBroker;
import jakarta.jms.Connection;
import jakarta.jms.Message;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.management.MBeanAttributeInfo;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import javax.management.openmbean.CompositeData;
import javax.management.openmbean.TabularData;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.scheduler.JobScheduler;
import org.apache.activemq.util.ByteSequence;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What an operator sees of the store of a running broker. */
@Tag("slow")
class MonitoringTest {

  @AutoClose("stop")
  private final BrokerService broker = TestBroker.bareService();

  @TempDir private Path directory;
  private MBeanServer server;
  private ObjectName view;

  @BeforeEach
  void start() throws Exception {
    broker.setBrokerName("watched");
    broker.setUseJmx(true);
    broker.setSchedulerSupport(true);
    TestBroker.levee(directory).start(broker, new LeveePersistenceAdapter());
    view = adapterView(broker);
    server = broker.getManagementContext().getMBeanServer();
  }

  @Test
  void theFiguresFollowWhatClientsDo() throws Exception {
    sendSome();

    assertThat(attribute("MessagesIn")).isEqualTo(4L); // one of them for the topic
    assertThat(attribute("MessagesOut")).isEqualTo(0L);
    assertThat((long) attribute("CommitCount")).isGreaterThanOrEqualTo(4);
    assertThat((long) attribute("SyncMaxMicros")).isPositive();
    assertThat((long) attribute("SyncP50Micros")).isPositive();
    assertThat((long) attribute("DiskUsedBytes")).isPositive();
    assertThat(attribute("DiskReserveBytes")).isEqualTo(512L << 20);
    assertThat(attribute("Failure")).isEqualTo("");
    assertThat(attribute("ReserveReachedNow")).isEqualTo(false);
    assertThat((CompositeData) attribute("KeyBytes")).isNotNull();
    assertThat(((CompositeData) attribute("KeyBytes")).containsKey("entry")).isTrue();
  }

  @Test
  void whoHoldsTheDiskIsNamedAsItsOwnerKnowsIt() throws Exception {
    sendSome();

    assertThat(holders((TabularData) attribute("DiskHolders")))
        .containsExactlyInAnyOrder(
            "DESTINATION queue://orders 3",
            "DESTINATION topic://news 1",
            "SUBSCRIPTION topic://news desk:all 1",
            "COLLECTION activemq.sequence 1");
    Object one = server.invoke(view, "listDiskHolders", new Object[] {1}, new String[] {"int"});
    assertThat(holders((TabularData) one)).containsExactly("DESTINATION queue://orders 3");
  }

  @Test
  void scheduledMessagesAreACollectionThatHoldsTheDisk() throws Exception {
    JobScheduler jobs = broker.getJobSchedulerStore().getJobScheduler("JMS");
    jobs.schedule("a", new ByteSequence(new byte[1_000]), 3_600_000);

    assertThat(holders((TabularData) attribute("DiskHolders")))
        .containsExactly("COLLECTION activemq.scheduler.JMS 3", "COLLECTION activemq.sequence 1");
  }

  @Test
  void statisticsBeginAnewWhenTheyAreReset() throws Exception {
    sendSome();
    String before = (String) server.invoke(view, "resetStatistics", null, null);

    assertThat(before).containsPattern("\"writeTime\":\\{\"count\":[1-9]");
    assertThat((String) attribute("Statistics")).contains("\"writeTime\":{\"count\":0,");
    assertThat((long) attribute("CommitCount")).as("what exporters make rates of").isPositive();
  }

  @Test
  @Timeout(60)
  void aScrubReportsADamagedMessageBeforeItIsConsumed() throws Exception {
    Message message;
    try (Connection connection =
        new ActiveMQConnectionFactory("vm://watched?create=false").createConnection()) {
      Session session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
      message = session.createTextMessage("payload ".repeat(100));
      MessageProducer producer = session.createProducer(session.createQueue("orders"));
      producer.send(message);
      producer.send(session.createTextMessage("x")); // has the producer's part of the lost id
    }
    SortedMap<Long, Path> segments =
        NumberedFiles.in(Path.of((String) attribute("Data"), "store"), NumberedFiles.SEGMENT);
    Path segment = segments.get(segments.lastKey());
    try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
      file.seek(Files.readString(segment, StandardCharsets.ISO_8859_1).indexOf("payload"));
      file.write('P');
    }
    assertThat(attribute("LastScrubEnd")).isEqualTo("");

    server.invoke(view, "startScrub", null, null);
    while (attribute("ScrubPassCount").equals(0L)) {
      Thread.sleep(20);
    }

    assertThat(attribute("LiveDamageCount")).isEqualTo(1);
    assertThat(attribute("DeadDamageCount")).isEqualTo(0);
    assertThat((String[]) attribute("ScrubFindings"))
        .singleElement()
        .asString()
        .contains(
            segment.getFileName() + " is damaged at byte",
            "queue://orders",
            message.getJMSMessageID(),
            "levee repair");
    assertThat((String) attribute("LastScrubEnd")).isNotEmpty();
    assertThat(attribute("Failure")).isEqualTo("");
  }

  @Test
  void everyAttributeIsDescribedAndDocumented() throws Exception {
    MBeanAttributeInfo[] attributes = server.getMBeanInfo(view).getAttributes();

    for (MBeanAttributeInfo attribute : attributes) {
      assertThat(attribute.getDescription()).isNotEqualTo(attribute.getName()).isNotBlank();
      assertThat(server.getAttribute(view, attribute.getName())).isNotNull();
    }
    assertThat(documentedAttributes())
        .containsExactlyInAnyOrderElementsOf(
            Arrays.stream(attributes).map(MBeanAttributeInfo::getName).toList());
  }

  /** The names in the first column of the table under "Metrics". */
  private static Set<String> documentedAttributes() throws IOException {
    String document = Files.readString(Checkout.file("integrations/monitor/metrics.md"));
    String section = document.substring(document.indexOf("\n## Metrics\n"));
    return section
        .lines()
        .dropWhile(line -> !line.startsWith("|"))
        .takeWhile(line -> line.startsWith("|"))
        .flatMap(line -> Pattern.compile("`(\\w+)`").matcher(line.split("\\|", -1)[1]).results())
        .map(found -> found.group(1))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private Object attribute(String name) throws Exception {
    return server.getAttribute(view, name);
  }

  private static List<String> holders(TabularData table) {
    return table.values().stream()
        .map(CompositeData.class::cast)
        .map(row -> row.get("kind") + " " + row.get("holder") + " " + row.get("count"))
        .toList();
  }

  /** Three messages to a queue, and one to a topic with a subscription that is away. */
  private void sendSome() throws Exception {
    try (Connection connection =
        new ActiveMQConnectionFactory("vm://watched?create=false").createConnection()) {
      connection.setClientID("desk");
      Session session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
      session.createDurableSubscriber(session.createTopic("news"), "all").close();
      for (int i = 0; i < 3; i++) {
        session.createProducer(session.createQueue("orders")).send(session.createTextMessage("x"));
      }
      session.createProducer(session.createTopic("news")).send(session.createTextMessage("x"));
    }
  }
}
