package io.levee.examples.orders;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jms.core.JmsTemplate;

/** The application as its users run it, stopped and started again. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class OrdersApplicationTest {

  private static final String PACKING_OFF = "--spring.jms.listener.auto-startup=false";

  @TempDir private Path directory;

  private ConfigurableApplicationContext start(String... arguments) {
    String[] all = List.of(arguments).toArray(new String[arguments.length + 1]);
    all[arguments.length] = "--levee.directory=" + directory.resolve("levee");
    return SpringApplication.run(OrdersApplication.class, all);
  }

  private static List<String> waiting(ConfigurableApplicationContext application) {
    return application
        .getBean(JmsTemplate.class)
        .browse(
            OrderDesk.ORDERS,
            (session, browser) ->
                Collections.list(browser.getEnumeration()).stream()
                    .map(OrdersApplicationTest::text)
                    .toList());
  }

  private static String text(Object message) {
    try {
      return ((jakarta.jms.TextMessage) message).getText();
    } catch (jakarta.jms.JMSException e) {
      throw new IllegalStateException(e);
    }
  }

  @Test
  void ordersThatWerePlacedBeforeARestartArePackedAfterIt(CapturedOutput output) {
    try (ConfigurableApplicationContext application = start(PACKING_OFF, "3 apples", "2 pears")) {
      assertThat(waiting(application)).containsExactly("3 apples", "2 pears");
    }
    assertThat(output).doesNotContain("Packed");
    try (ConfigurableApplicationContext application = start()) {
      await().atMost(Duration.ofMinutes(1)).until(() -> output.getOut().contains("Packed 2 pears"));
      await().atMost(Duration.ofMinutes(1)).until(() -> waiting(application).isEmpty());
    }
    assertThat(output).containsSubsequence("Packed 3 apples", "Packed 2 pears");
    try (ConfigurableApplicationContext application = start(PACKING_OFF)) {
      assertThat(waiting(application)).isEmpty();
    }
  }
}
