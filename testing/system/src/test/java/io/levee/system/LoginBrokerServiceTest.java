package io.levee.system;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.jms.Message;
import jakarta.jms.Session;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class LoginBrokerServiceTest {

  @Test
  void aForkedBrokerAuthenticatesOnlyWithLogins(@TempDir Path data) throws Exception {
    try (TestBroker broker = TestBroker.levee(data).forked()) {
      broker.with(service -> service.setPopulateJMSXUserID(true));
      broker.with(service -> service.setUseAuthenticatedPrincipalForJMSXUserID(true));
      TestBrokerTest.send(broker.start(), "text");

      Session session = broker.connect("").createSession();
      Message message = session.createConsumer(session.createQueue("orders")).receive(60_000);

      assertThat(message.getStringProperty("JMSXUserID"))
          .isEqualTo(LoginBrokerService.ENABLED ? LoginBrokerService.USER : null);
    }
  }
}
