package io.levee.hosts;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.system.TestBroker;
import jakarta.jms.JMSException;
import jakarta.jms.MessageFormatRuntimeException;
import jakarta.jms.Session;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.activemq.broker.BrokerPlugin;
import org.apache.activemq.broker.BrokerPluginSupport;
import org.apache.activemq.broker.ProducerBrokerExchange;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.Message;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.ClassWriter;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;
import org.springframework.asm.Type;
import org.springframework.beans.DirectFieldAccessor;

/** A failed fan-out, also on a broker that lowers {@code Queue.pendingSends} at a rollback. */
@Tag("slow")
@Tag("versions")
final class PendingSendsTest {

  /** Starts the queue's rollback step with {@code pendingSends.decrementAndGet()}. */
  private static final class Correction extends ClassVisitor {
    private static final String QUEUE = Type.getInternalName(Queue.class);
    private static final String STEP = QUEUE + "$CursorAddSync";

    private Correction(ClassWriter writer) {
      super(Opcodes.ASM9, writer);
    }

    static void writeTo(Path classes) throws IOException {
      ClassWriter writer = new ClassWriter(0);
      new ClassReader(STEP).accept(new Correction(writer), 0);
      Path file = classes.resolve(STEP + ".class");
      Files.createDirectories(file.getParent());
      Files.write(file, writer.toByteArray());
    }

    @Override
    public MethodVisitor visitMethod(
        int access, String name, String type, String signature, String[] thrown) {
      MethodVisitor code = super.visitMethod(access, name, type, signature, thrown);
      if (name.equals("afterRollback")) {
        Type counter = Type.getType(AtomicInteger.class);
        code.visitVarInsn(Opcodes.ALOAD, 0);
        code.visitFieldInsn(Opcodes.GETFIELD, STEP, "this$0", Type.getDescriptor(Queue.class));
        code.visitFieldInsn(Opcodes.GETFIELD, QUEUE, "pendingSends", counter.getDescriptor());
        code.visitMethodInsn(
            Opcodes.INVOKEVIRTUAL, counter.getInternalName(), "decrementAndGet", "()I", false);
        code.visitInsn(Opcodes.POP);
      }
      return code;
    }
  }

  /** Makes the second queue refuse, and returns the first one's count as the send's error. */
  private static final class FailingFanOut extends BrokerPluginSupport {
    @Override
    public void send(ProducerBrokerExchange producer, Message message) throws Exception {
      queue("second")
          .setMessageInterceptorStrategy((exchange, copy) -> {
            throw new MessageFormatRuntimeException("refused");
          });
      assertThatThrownBy(() -> super.send(producer, message)).hasMessageContaining("refused");
      throw new JMSException(
          "pending: " + new DirectFieldAccessor(queue("first")).getPropertyValue("pendingSends"));
    }

    private Queue queue(String name) throws Exception {
      return (Queue) getBrokerService().getDestination(new ActiveMQQueue(name));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRolledBackCopyLowersTheCountOnce(boolean corrects, @TempDir Path directory)
      throws Exception {
    Path patch = directory.resolve("patch");
    if (corrects) {
      Correction.writeTo(patch);
    }
    try (TestBroker broker = TestBroker.levee(directory)) {
      broker
          .forked("-cp", patch + File.pathSeparator + System.getProperty("java.class.path"))
          .with(service -> service.setPlugins(new BrokerPlugin[] {new FailingFanOut()}))
          .start();
      Session session = broker.connect("").createSession();

      assertThatThrownBy(() ->
              session
                  .createProducer(new ActiveMQQueue("first,second"))
                  .send(session.createMessage()))
          .hasMessage("pending: 0");
    }
  }
}
