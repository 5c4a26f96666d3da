package io.levee.cli.browse;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.cli.message.FoundMessage;
import io.levee.cli.message.JmsMessage;
import io.levee.cli.message.RawBody;
import io.levee.store.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import org.apache.activemq.command.ActiveMQMapMessage;
import org.apache.activemq.command.ActiveMQMessage;
import org.apache.activemq.command.ActiveMQTextMessage;
import org.apache.activemq.command.MessageId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Content that Java's client does not write. */
final class BodyViewTest {

  private static FoundMessage found(ActiveMQMessage message, byte[] content) {
    message.setMessageId(new MessageId("ID:test:1:1:1", 1));
    RawBody body = RawBody.of(Bytes.wrap(content));
    return FoundMessage.detached(
        null, Map.of(), body, Optional.of(new JmsMessage(message, Optional.of(body))));
  }

  private static FoundMessage text(byte[] bytes) {
    return found(
        new ActiveMQTextMessage(),
        ByteBuffer.allocate(Integer.BYTES + bytes.length).putInt(bytes.length).put(bytes).array());
  }

  private static BodyView map(String hex) throws IOException {
    return BodyView.of(found(new ActiveMQMapMessage(), HexFormat.of().parseHex(hex)), 99, false)
        .orElseThrow();
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "CESU-8"})
  void textIsCutAndSavedAtWholeCharacters(String charset, @TempDir Path directory)
      throws IOException {
    String text = "\u20ac\ud83d\ude00\u00e9".repeat(50_000);
    FoundMessage message = text(text.getBytes(Charset.forName(charset)));

    for (int limit : new int[] {0, 1, 3, 4, 5, 7, 8}) {
      assertThat(BodyView.of(message, limit, false))
          .contains(new BodyView("text", text.substring(0, limit), true));
    }
    BodyFile.write(message, directory.resolve("body"));
    assertThat(directory.resolve("body")).content(UTF_8).isEqualTo(text);
  }

  @Test
  void aMalformedCharacterIsReplaced() throws IOException {
    assertThat(BodyView.of(text(new byte[] {'a', (byte) 0xFC, 'b'}), 99, false))
        .contains(new BodyView("text", "a\ufffdb", false));
  }

  @Test
  void aMapWithoutContentIsEmpty() throws IOException {
    assertThat(map("")).isEqualTo(new BodyView("map", Map.of(), false));
  }

  @ParameterizedTest
  @ValueSource(strings = {"0000000100016163", "000000010001610a7fffffff00", "00000002"})
  void aMalformedMapIsShownAsStored(String hex) throws IOException {
    assertThat(map(hex).value()).isEqualTo(hex);
    assertThat(map(hex).error()).startsWith("cannot be decoded");
  }
}
