package io.levee.cli.client;

import static io.levee.Jms.started;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.levee.cli.Levee;
import io.levee.cli.console.Exit;
import io.levee.cli.option.BodySizes;
import io.levee.system.TestBroker;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.QueueBrowser;
import jakarta.jms.Session;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Enumeration;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Bodies from files and standard input, and the JSON results of send and receive. */
@Tag("slow")
final class SendInputTest {

  private static final byte[] NOT_UTF_8 = {'o', 'k', '\n', (byte) 0xff, 0, '\n'};

  @TempDir private static Path directory;
  @AutoClose private static TestBroker broker;
  private static String url;

  private final String queue = UUID.randomUUID().toString();

  @BeforeAll
  static void startBroker() throws Exception {
    broker = TestBroker.levee(directory).start();
    url = broker.url();
  }

  @Test
  void eachFileIsOneTextMessage() throws Exception {
    Levee.Result result = run("send", "--file", file("größe\n€\n"), file(""), "--file", file("c"));

    assertThat(result.status()).isEqualTo(Exit.DONE);
    assertThat(result.lastLine()).startsWith("sent 3 in ");
    assertThat(stored(String.class)).containsExactly("größe\n€\n", "", "c");
  }

  @Test
  void eachLineOfStandardInputIsOneMessage() throws Exception {
    InputStream before = System.in;
    System.setIn(new ByteArrayInputStream("\ufeffä\r\n\nb\rc\nlast".getBytes(UTF_8)));
    try {
      assertThat(run("send", "--file", "-", "--lines", "--transacted", 3).status()).isZero();
    } finally {
      System.setIn(before);
    }
    assertThat(stored(String.class)).containsExactly("ä", "", "b\rc", "last");
  }

  @Test
  void bytesAreSentUnchanged() throws Exception {
    assertThat(run("send", "--bytes", "--file", file(NOT_UTF_8)).status()).isZero();
    assertThat(stored(byte[].class)).containsExactly(NOT_UTF_8);
  }

  @Test
  void anInvalidLineStopsTheSendAndIsNamed() throws Exception {
    Path file = file(NOT_UTF_8);
    Levee.Result result = run("send", "--lines", "--json", "--file", file);

    assertThat(result.status()).isEqualTo(Exit.BAD);
    assertThat(result.err())
        .last()
        .asString()
        .contains("after 1 confirmed send", "Line 2 of " + file, "--bytes");
    assertThat(json(result).get("complete").asBoolean()).isFalse();
    assertThat(stored(String.class)).containsExactly("ok");
  }

  @Test
  void unusableInputSendsNothing() throws Exception {
    Path large = file("");
    try (RandomAccessFile sparse = new RandomAccessFile(large.toFile(), "rw")) {
      sparse.setLength(BodySizes.MAX_BYTES + 1L);
    }
    assertFails("does not exist", "--file", file("a"), directory.resolve("missing"));
    assertFails("is a directory", "--file", file("a"), directory);
    assertFails("exceeds the maximum body size", "--file", large);
    assertFails("Line 2 of", "--file", file(NOT_UTF_8), "--lines", "--transacted", 5);
    assertThat(stored(String.class)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "--lines, --lines requires --file",
    "--file - --count 2, --count cannot be used with --file",
    "--file - -, only once"
  })
  void conflictingOptionsAreRefused(String options, String message) {
    Levee.Result result = run("send", (Object[]) options.split(" ", -1));
    assertThat(result.status()).isEqualTo(Exit.USAGE);
    assertThat(result.err()).singleElement().asString().contains(message);
  }

  @Test
  void sendAndReceiveReportInJson() throws IOException {
    JsonNode sent = json(run("send", "--count", 7, "--size", "1.5 KiB", "--json"));
    assertThat(sent.get("destination").asText()).isEqualTo("queue://" + queue);
    assertThat(sent.get("messages").asLong()).isEqualTo(7);

    JsonNode received = json(run("receive", "--yes", "--count", 7, "--idle", 60, "--json"));
    assertThat(received.get("messages").asLong()).isEqualTo(7);
    assertThat(received.get("complete").asBoolean()).isTrue();
  }

  private void assertFails(String message, Object... options) {
    Levee.Result result = run("send", options);
    assertThat(result.status()).isEqualTo(Exit.FAILED);
    assertThat(result.err()).singleElement().asString().contains(message);
  }

  private Levee.Result run(String command, Object... options) {
    Stream<Object> target = Stream.of(command, "--url", url, "--queue", queue);
    return Levee.run(Stream.concat(target, Stream.of(options)).toArray());
  }

  private static JsonNode json(Levee.Result result) throws IOException {
    return new ObjectMapper().readTree(result.text());
  }

  private static Path file(String text) throws IOException {
    return file(text.getBytes(UTF_8));
  }

  private static Path file(byte[] bytes) throws IOException {
    return Files.write(Files.createTempFile(directory, "body", ""), bytes);
  }

  private <T> List<T> stored(Class<T> bodyType) throws JMSException {
    List<T> bodies = new ArrayList<>();
    try (Connection connection = started(Target.confirmed(url).createConnection())) {
      Session session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
      QueueBrowser browser = session.createBrowser(session.createQueue(queue));
      for (Enumeration<?> messages = browser.getEnumeration(); messages.hasMoreElements(); ) {
        bodies.add(((Message) messages.nextElement()).getBody(bodyType));
      }
    }
    return bodies;
  }
}
