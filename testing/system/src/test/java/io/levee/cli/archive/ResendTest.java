package io.levee.cli.archive;

import static io.levee.Commands.succeed;
import static io.levee.cli.archive.Archiving.archivingTo;
import static io.levee.cli.archive.Archiving.awaitArchived;
import static io.levee.cli.archive.Archiving.drain;
import static io.levee.cli.archive.Archiving.drainTexts;
import static io.levee.system.LoginBrokerService.PASSWORD;
import static io.levee.system.LoginBrokerService.USER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.levee.BrokerSetups;
import io.levee.cli.Levee;
import io.levee.cli.console.Exit;
import io.levee.system.Setups;
import io.levee.system.TestBroker;
import jakarta.jms.BytesMessage;
import jakarta.jms.DeliveryMode;
import jakarta.jms.MapMessage;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.apache.activemq.broker.BrokerFilter;
import org.apache.activemq.broker.BrokerPlugin;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.ConnectionContext;
import org.apache.activemq.broker.ProducerBrokerExchange;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.command.ActiveMQObjectMessage;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTopic;
import org.apache.activemq.command.ConnectionInfo;
import org.apache.activemq.util.ByteSequence;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code levee resend} against a real broker. */
@Tag("slow")
final class ResendTest {

  private static final ActiveMQTopic EVENTS = new ActiveMQTopic("events");

  @TempDir private Path root;
  @AutoClose private TestBroker broker;
  private Session appSession;
  private volatile String refusedCorrelationId = "";
  private volatile long sendsBlockedUntil;

  @BeforeEach
  void start() throws Exception {
    BrokerPlugin guard =
        next ->
            new BrokerFilter(next) {
              @Override
              public void send(
                  ProducerBrokerExchange exchange, org.apache.activemq.command.Message message)
                  throws Exception {
                if (refusedCorrelationId.equals(message.getCorrelationId())) {
                  throw new SecurityException(
                      "not for " + exchange.getConnectionContext().getUserName());
                }
                if (sendsBlockedUntil > 0) {
                  await().until(() -> System.currentTimeMillis() > sendsBlockedUntil);
                }
                super.send(exchange, message);
              }

              @Override
              public void addConnection(ConnectionContext context, ConnectionInfo info)
                  throws Exception {
                if ("stranger".equals(info.getUserName())) {
                  throw new SecurityException("Unknown user.");
                }
                super.addConnection(context, info);
              }
            };
    broker =
        archivingTo(root.resolve("archive"), root.resolve("levee"))
            .with(Setups.SCHEDULER)
            .with(BrokerSetups.logTopic("news"))
            .with(service -> Setups.addPlugin(service, guard))
            .start();
    appSession = broker.connect("jms.clientID=app").createSession();
    awaitArchived(broker);
  }

  private Levee.Result resend(Object file, Object... options) {
    String url = broker.url() + "?jms.userName=" + USER + "&jms.password=" + PASSWORD;
    return Levee.run(
        ArchivedStoreCase.line(Stream.of("resend", file, "--url", url, "--queue", "q"), options));
  }

  private Path write(String... lines) throws IOException {
    return Files.writeString(
        Files.createTempFile(root, "in", ".jsonl"), String.join("\n", lines).replace('\'', '"'));
  }

  private Path export(String destination) {
    awaitArchived(broker);
    Path file = root.resolve("export.jsonl");
    succeed("export", root.resolve("archive"), file, "--destination", destination);
    return file;
  }

  @Test
  void aTopicsMessagesArriveWithTheirContentAndNewIds() throws Exception {
    Session session = broker.connect("jms.clientID=z&jms.useCompression=true").createSession();
    MessageConsumer subscriber = session.createDurableSubscriber(EVENTS, "audit");
    byte[] large = new byte[1_200_000];
    new Random(1).nextBytes(large);
    Message text = session.createTextMessage("grüß 😀");
    text.setStringProperty("mood", "😀");
    text.setLongProperty("total", 12);
    text.setJMSCorrelationID("c-1");
    text.setStringProperty("JMSXGroupID", "g");
    text.setIntProperty("JMSXGroupSeq", 3);
    MapMessage map = session.createMapMessage();
    map.setShort("n", (short) 7);
    BytesMessage bytes = session.createBytesMessage();
    bytes.writeBytes(large);
    ActiveMQObjectMessage object = new ActiveMQObjectMessage();
    object.setContent(new ByteSequence(new byte[] {1, 2, 3})); // no valid serialized object
    List<Message> sent = List.of(text, map, bytes, object);
    for (Message message : sent) {
      session.createProducer(EVENTS).send(message, DeliveryMode.PERSISTENT, 7, 0);
    }
    Path file = export("events");

    assertThat(resend(file).out()).containsExactly("Resent 4 messages to queue://q.");
    assertThat(resend(file, "--again").status()).as("a second run is no duplicate").isZero();
    List<Message> received = drain(broker, "q");
    assertThat(received).hasSize(8);
    for (int i = 0; i < received.size(); i++) {
      Message original = sent.get(i % 4);
      Message copy = received.get(i);
      assertThat(copy).hasSameClassAs(original);
      assertThat(copy.getJMSMessageID()).isNotEqualTo(original.getJMSMessageID());
      assertThat(copy.getStringProperty("levee_original_id")).isEqualTo(original.getJMSMessageID());
      assertThat(copy.getLongProperty("levee_original_timestamp"))
          .isEqualTo(original.getJMSTimestamp());
      assertThat(copy.getJMSPriority()).isEqualTo(7);
    }
    Message first = received.get(0);
    assertThat(first.getBody(String.class)).isEqualTo("grüß 😀");
    assertThat(first.getStringProperty("mood"))
        .as("as it was first delivered; ActiveMQ's client misreads it")
        .isEqualTo(subscriber.receive(60_000).getStringProperty("mood"));
    assertThat(first.getObjectProperty("total")).isEqualTo(12L);
    assertThat(first.getJMSCorrelationID()).isEqualTo("c-1");
    assertThat(first.getStringProperty("JMSXGroupID")).isEqualTo("g");
    assertThat(first.getIntProperty("JMSXGroupSeq")).isEqualTo(3);
    assertThat(((MapMessage) received.get(1)).getObject("n")).isEqualTo((short) 7);
    assertThat(((BytesMessage) received.get(2)).getBodyLength()).isEqualTo(large.length);
    byte[] body = new byte[large.length];
    ((BytesMessage) received.get(2)).readBytes(body);
    assertThat(body).isEqualTo(large);
    assertThat(((ActiveMQObjectMessage) received.get(3)).getContent().getData())
        .containsExactly(1, 2, 3);
  }

  @Test
  void aLogTopicIsResentFromStandardInput() throws Exception {
    appSession.createProducer(new ActiveMQTopic("news")).send(appSession.createTextMessage("n"));
    InputStream before = System.in;
    System.setIn(Files.newInputStream(export("log://news")));
    try {
      assertThat(resend("-").status()).isZero();
    } finally {
      System.setIn(before);
    }
    assertThat(drainTexts(broker, "q")).containsExactly("n");
  }

  @Test
  void aTopicAndItsLogAreNotMerged() throws Exception {
    Session session = broker.connect("jms.clientID=z").createSession();
    session.createDurableSubscriber(new ActiveMQTopic("news"), "audit");
    session.createProducer(new ActiveMQTopic("news")).send(session.createTextMessage("n"));

    assertThat(resend(export("topic://news"), "--merge").err())
        .singleElement()
        .asString()
        .contains("twice", "--destination log://news");
  }

  @Test
  void aMessageThatLeftItsQueueAndCameBackIsResentOnce() throws Exception {
    ActiveMQQueue orders = new ActiveMQQueue("orders");
    ActiveMQQueue parked = new ActiveMQQueue("parked");
    MessageProducer producer = appSession.createProducer(orders);
    producer.send(appSession.createTextMessage("returns"));
    moveAll(orders, parked);
    producer.send(appSession.createTextMessage("stays"));
    moveAll(parked, orders);
    Path file = export("orders");
    List<String> lines = Files.readAllLines(file);
    assertThat(lines).filteredOn(line -> line.contains("returns")).hasSize(2);

    Levee.Result whole = resend(file, "--json");
    assertThat(whole.err())
        .containsExactly("Skipped 1 message with the ID and content of another line.");
    assertThat(new ObjectMapper().readTree(whole.text()).get("repeated").asInt()).isEqualTo(1);
    assertThat(drainTexts(broker, "q")).containsExactly("returns", "stays");

    long secondMessage = lines.stream().takeWhile(line -> !line.contains("stays")).count() + 1;
    assertThat(resend(file, "--again", "--from-line", secondMessage).status()).isZero();
    assertThat(drainTexts(broker, "q")).as("a continued run").containsExactly("stays");
  }

  @Test
  void aFirstLinePastTheEndIsRefused() throws Exception {
    Path file = write("{'destination':'a','body':'1'}", "{'destination':'a','body':'2'}");

    Levee.Result refused = resend(file, "--from-line", 4);
    assertThat(refused.status()).isEqualTo(Exit.FAILED);
    assertThat(refused.err()).singleElement().asString().contains("--from-line 4", "on line 2");

    assertThat(resend(file, "--from-line", 3).status())
        .as("a run that was interrupted after its last commit")
        .isZero();
    assertThat(resend(file, "--from-line", 2).status()).isZero();
    assertThat(drainTexts(broker, "q")).containsExactly("2");
  }

  @Test
  void copiesThatShareAnIdAreAllSentIfTheyAreNoRepeats() throws Exception {
    String copy = "{'destination':'%s','id':'ID:host-1-1-1:1:1:1:1','body':'%s','expiration':%d}";
    String first = copy.formatted("a", "first", 0);

    resend(write(first, copy.formatted("b", "other source", 0)), "--merge");
    resend(write(first, first), "--keep-repeats");
    resend(write(copy.formatted("a", "first", 1000), first), "--expired", "skip");

    assertThat(drainTexts(broker, "q"))
        .containsExactly("first", "other source", "first", "first", "first");
  }

  @Test
  void differentMessagesThatShareAnIdAreAllSent() throws Exception {
    String line = "{'destination':'a','id':'ID:host-1-1-1:1:1:1:1',%s}";
    Stream<String> contents =
        Stream.of(
            "'body':'a'",
            "'body':'b'",
            "'body':'a','properties':{'n':1}",
            "'body':'a','properties':{'dlqDeliveryFailureCause':'a copy'}",
            "'rawBody':'AQ=='",
            "'rawBody':'Ag=='",
            "'rawBody':'Ag=='",
            "'body':{'n':1}",
            "'body':{'n':1}");

    Levee.Result result = resend(write(contents.map(line::formatted).toArray(String[]::new)));

    assertThat(result.err()).singleElement().asString().startsWith("Skipped 3 messages");
    assertThat(drain(broker, "q")).hasSize(6);
  }

  @Test
  void aFileIsSentOnceToEachDestination() throws Exception {
    Path file = write("{'destination':'a','body':'x'}");
    Object[] elsewhere = {"resend", file, "--queue", "other", "--url", broker.url()};

    assertThat(resend(file).status()).isZero();
    succeed(elsewhere);

    assertThat(resend(file).err()).singleElement().asString().contains("already sent", "--again");
    assertThat(Levee.run(elsewhere).status()).isEqualTo(Exit.FAILED);
    assertThat(drainTexts(broker, "q")).containsExactly("x");
    assertThat(drainTexts(broker, "other")).containsExactly("x");
  }

  @Test
  void anotherBrokerIsRefusedUntilTheFirstLineIsNamed() throws Exception {
    Path file = copiesAroundACommit(0);
    resendUntilRefused(file, "skip");
    try (TestBroker other =
        archivingTo(root.resolve("archive2"), root.resolve("levee2"))
            .with(service -> service.setBrokerName("other"))
            .start()) {
      Levee.Result refused = Levee.run("resend", file, "--queue", "q", "--url", other.url());
      assertThat(refused.status()).isEqualTo(Exit.FAILED);
      assertThat(refused.err())
          .singleElement()
          .asString()
          .contains("another --url", "--from-line 101.", "--from-line 1.");
      assertThat(drain(other, "q")).isEmpty();

      succeed("resend", file, "--queue", "q", "--url", other.url(), "--from-line", 1);
      assertThat(drain(other, "q")).hasSize(102);
    }
    assertThat(resend(file, "--from-line", 1).status()).isZero();
    assertThat(drain(broker, "q")).hasSize(102);
    assertThat(Path.of(file + ".sent")).content().matches("[-0-9a-f \n]+");
  }

  @Test
  void aCompleteRunWithAnotherUrlIsNotCalledSent() throws Exception {
    Path file = write("{'destination':'a','body':'x'}");
    succeed("resend", file, "--queue", "q", "--url", "failover:(" + broker.url() + ")");

    assertThat(resend(file).err())
        .singleElement()
        .asString()
        .contains("another --url")
        .doesNotContain("already sent");
    assertThat(drainTexts(broker, "q")).containsExactly("x");
  }

  @Test
  void skippedLinesAreNotRecordedAsSent() throws Exception {
    Path file =
        write(
            IntStream.rangeClosed(1, 5)
                .mapToObj(n ->
                    "{'destination':'a','body':'%d','expiration':%d}"
                        .formatted(n, n == 4 ? 1000 : 0))
                .toArray(String[]::new));

    assertThat(resend(file, "--from-line", 3, "--expired", "skip").status()).isZero();
    assertThat(drainTexts(broker, "q")).containsExactly("3", "5");
    assertThat(resend(file, "--expired", "skip").status()).isZero();
    assertThat(drainTexts(broker, "q")).containsExactly("1", "2");
    assertThat(resend(file, "--expired", "renew").status()).isZero();
    assertThat(drainTexts(broker, "q")).containsExactly("4");
    assertThat(resend(file).err()).singleElement().asString().contains("was already sent");
  }

  @Test
  void aRecordWithoutADestinationAppliesToAll() throws Exception {
    Path file = write("{'destination':'a','body':'1'}", "{'destination':'a','body':'2'}");
    CRC32C checksum = new CRC32C();
    checksum.update(Files.readAllBytes(file));
    Files.writeString(Path.of(file + ".sent"), "%08x 2\n".formatted(checksum.getValue()));

    assertThat(resend(file).status()).isZero();
    assertThat(resend(file).status()).isEqualTo(Exit.FAILED);
    assertThat(drainTexts(broker, "q")).containsExactly("2");
  }

  @Test
  void aCopyThatExpiresDuringTheRunDoesNotHideALaterOne() throws Exception {
    String copy = "{'destination':'a','id':'ID:host-1-1-1:1:1:1:1','body':'%s','expiration':%d}";
    sendsBlockedUntil = System.currentTimeMillis() + 3_000;
    Path file =
        write(
            "{'destination':'a','body':'slow'}",
            copy.formatted("lasting", sendsBlockedUntil),
            copy.formatted("lasting", 0));

    assertThat(resend(file, "--expired", "skip").err())
        .containsExactly("Skipped 1 expired message.");
    assertThat(drainTexts(broker, "q")).containsExactly("slow", "lasting");
  }

  @ParameterizedTest
  @CsvSource({"renew,skip", "skip,renew", "skip,refuse", "skip,skip"})
  void aContinuedRunSendsOneCopyWhateverItDoesWithExpiredMessages(String first, String second)
      throws Exception {
    Path file = copiesAroundACommit(1000);
    int nextLine = resendUntilRefused(file, first);

    assertThat(resend(file, "--expired", second, "--from-line", nextLine).status()).isZero();

    assertThat(drainTexts(broker, "q")).hasSize(102).containsOnlyOnce("copy");
  }

  @Test
  void aContinuedRunSendsOneCopyIfAnotherHasExpiredMeanwhile() throws Exception {
    long expiration = System.currentTimeMillis() + 3_000;
    Path file = copiesAroundACommit(expiration);
    int nextLine = resendUntilRefused(file, "skip");
    List<String> received = new ArrayList<>(drainTexts(broker, "q"));
    await().until(() -> System.currentTimeMillis() > expiration);

    assertThat(resend(file, "--expired", "skip", "--from-line", nextLine).status()).isZero();

    received.addAll(drainTexts(broker, "q"));
    assertThat(received).hasSize(102).containsOnlyOnce("copy");
  }

  @Test
  void anExpiredCopyIsNotRefusedIfAnotherStillLives() throws Exception {
    assertThat(resend(copiesAroundACommit(1000)).status()).isZero();

    assertThat(drainTexts(broker, "q")).hasSize(102).containsOnlyOnce("copy");
  }

  @Test
  void onceSendsOnlyWhatNoEarlierRunHasSent() throws Exception {
    Path file = copiesAroundACommit(0);
    refusedCorrelationId = "refused";
    assertThat(resend(file).status()).isEqualTo(Exit.BAD);
    refusedCorrelationId = "";

    Levee.Result rest = resend(file);
    Levee.Result repeated = resend(file, "--once", "--from-line", 101);

    assertThat(rest.status()).isZero();
    assertThat(rest.err()).anyMatch(line -> line.startsWith("Continuing at line 101"));
    assertThat(repeated.status()).isEqualTo(Exit.FAILED);
    assertThat(repeated.err()).singleElement().asString().contains("was already sent");
    assertThat(drainTexts(broker, "q")).hasSize(102).containsOnlyOnce("copy");

    Files.writeString(file, "{\"destination\":\"a\",\"body\":\"new\"}\n".repeat(110));
    assertThat(resend(file).err())
        .singleElement()
        .asString()
        .contains("an earlier file of this name");
    assertThat(resend(file, "--again").status()).isZero();
    assertThat(drainTexts(broker, "q")).hasSize(110);
  }

  /** The second copy does not expire, like a dead letter that was retried. */
  private Path copiesAroundACommit(long firstExpiration) throws Exception {
    String copy = "{'destination':'a','id':'ID:host-1-1-1:1:1:1:1','body':'copy','expiration':%d}";
    List<String> lines = new ArrayList<>();
    lines.add(copy.formatted(firstExpiration));
    lines.addAll(Collections.nCopies(100, "{'destination':'a','body':'other'}"));
    lines.add("{'destination':'a','body':'other','correlationId':'refused'}");
    lines.add(copy.formatted(0));
    return write(lines.toArray(String[]::new));
  }

  /** Returns the line that continues the run. */
  private int resendUntilRefused(Path file, String expired) throws Exception {
    refusedCorrelationId = "refused";
    Levee.Result refused = resend(file, "--expired", expired, "--json");
    refusedCorrelationId = "";
    assertThat(refused.status()).isEqualTo(Exit.BAD);
    return new ObjectMapper().readTree(refused.text()).get("nextLine").asInt();
  }

  private void moveAll(ActiveMQQueue from, ActiveMQQueue to) throws Exception {
    BrokerService service = broker.service();
    Queue queue = (Queue) service.getRegionBroker().getDestinationMap().get(from);
    assertThat(queue.moveMatchingMessagesTo(service.getAdminConnectionContext(), "", to)).isOne();
  }

  @Test
  void aHostAndPortMeanTcp() throws Exception {
    Path file = write("{'destination': 'q', 'body': 'x'}");
    String address = broker.url().replace("tcp://", "");

    succeed("resend", file, "--queue", "q", "--url", address);

    assertThat(drainTexts(broker, "q")).containsExactly("x");
  }

  @Test
  void aRefusedLoginNamesTheVariables() throws Exception {
    Path file = write("{'destination': 'q', 'body': 'x'}");
    String url = broker.url() + "?jms.userName=stranger";

    assertThat(Levee.run("resend", file, "--queue", "q", "--url", url).err())
        .singleElement()
        .asString()
        .contains("Unknown user. To log in, set LEVEE_BROKER_USER");
  }

  @Test
  void noErrorShowsAPassword() throws Exception {
    Path file = write("{'destination': 'q', 'body': 'x'}");
    String url = broker.url();
    for (String bad : List.of(url + "?jms.password=se^cret", url + "?password=se)cret")) {
      Levee.Result result = Levee.run("resend", file, "--queue", "q", "--url", bad);

      assertThat(result.status()).isEqualTo(3);
      assertThat(result.err().toString()).doesNotContain("cret");
    }
  }

  @Test
  void nothingIsSentUnlessEveryLineCanBe() throws Exception {
    String good = "{'destination':'a','body':'good','properties':{'AMQ_SCHEDULED_DELAY':9000000}}";
    String expired = "{'destination':'a','body':'old','timestamp':1000,'expiration':86401000}";
    String header = "{'type':'header','format':'levee-export','version':1}";
    Map.of(
            write(good, expired), "--expired skip",
            write(good, "{'destination':'b','body':'b'}"), "--merge",
            write(good, "{'type':'entry','destination':'a'}"),
                "Line 2: The record is no JMS message",
            write(good, "{'destination':'a','bodi':'b'}"), "Line 2: Unknown field",
            write(header, good), "truncated",
            write(), "no records")
        .forEach((file, words) -> {
          Levee.Result result = resend(file);
          assertThat(result.err()).singleElement().asString().contains(words);
          assertThat(result.status()).isEqualTo(Exit.FAILED);
        });
    assertThat(drain(broker, "q")).isEmpty();

    assertThat(resend(write(good, expired), "--expired", "skip").err())
        .containsExactly("Skipped 1 expired message.");
    assertThat(drainTexts(broker, "q")).as("not scheduled again").containsExactly("good");
    String lasting = "{'destination':'b','expiration':'2100-01-01T00:00:00Z'}";
    assertThat(resend(write(expired, lasting), "--expired", "renew", "--merge").status()).isZero();
    List<Message> received = drain(broker, "q");
    assertThat(received.get(0).getJMSExpiration() - received.get(0).getJMSTimestamp())
        .isEqualTo(86_400_000);
    assertThat(Instant.ofEpochMilli(received.get(1).getJMSExpiration()).toString())
        .startsWith("2100-01-01");
  }

  @Test
  void aRefusedRunContinuesWithoutLossOrRepetition() throws Exception {
    List<String> numbers = IntStream.rangeClosed(1, 160).mapToObj(String::valueOf).toList();
    Path file =
        write(
            numbers.stream()
                .map("{'destination':'a','body':'%1$s','correlationId':'%1$s'}"::formatted)
                .toArray(String[]::new));
    refusedCorrelationId = "150";

    Levee.Result refused = resend(file, "--json");
    assertThat(refused.status()).isEqualTo(Exit.BAD);
    assertThat(String.join("\n", refused.err()))
        .contains("after 100 confirmed sends", "not for " + USER, "--from-line 101.");
    assertThat(new ObjectMapper().readTree(refused.text()).get("nextLine").asInt()).isEqualTo(101);
    refusedCorrelationId = "";
    assertThat(resend(file, "--from-line", 101).status()).isZero();
    assertThat(drainTexts(broker, "q")).isEqualTo(numbers);
    assertThat(drain(broker, "ActiveMQ.DLQ")).isEmpty();
  }
}
