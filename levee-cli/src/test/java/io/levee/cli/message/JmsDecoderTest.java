package io.levee.cli.message;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.activemq.schema.JmsMessages;
import io.levee.store.Bytes;
import io.levee.store.Message;
import java.util.Arrays;
import java.util.List;
import org.apache.activemq.command.ActiveMQBytesMessage;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.util.ByteSequence;
import org.junit.jupiter.api.Test;

/** Where the decoders of browse and export agree, and where they differ. */
final class JmsDecoderTest {

  private static final MessageId ID = new MessageId("ID:host-1-1-1:1:1:1", 7);
  private static final Bytes CONTENT = Bytes.utf8("content");

  private static Message stored() throws Exception {
    ActiveMQBytesMessage message = new ActiveMQBytesMessage();
    message.setMessageId(ID);
    message.setContent(new ByteSequence(CONTENT.toArray()));
    return new JmsMessages(null).toStored(message, 0); // a small body needs no store
  }

  private static RawBody body(Message message) {
    return RawBody.of(((Message.Inline) message.body()).bytes());
  }

  @Test
  void bothReadHeadersStoredInTheHeaderOrInTheBody() throws Exception {
    for (JmsDecoder decoder : List.of(JmsDecoder.strict(), JmsDecoder.lenient())) {
      for (Message stored : List.of(stored(), JmsMessages.withHeaderInBody(ID, stored()))) {
        JmsMessage decoded = decoder.decode(stored.header(), body(stored)).orElseThrow();

        assertThat(decoded.headers().getMessageId()).isEqualTo(ID);
        assertThat(decoded.content().orElseThrow().readAll()).isEqualTo(CONTENT.toArray());
      }
    }
  }

  @Test
  void onlyTheLenientOneIgnoresTrailingBytes() throws Exception {
    Message stored = stored();
    Bytes longer = Bytes.wrap(Arrays.copyOf(stored.header().toArray(), stored.header().size() + 1));

    assertThat(JmsDecoder.strict().decode(longer, body(stored))).isEmpty();
    assertThat(JmsDecoder.lenient().decode(longer, body(stored))).isPresent();
  }
}
