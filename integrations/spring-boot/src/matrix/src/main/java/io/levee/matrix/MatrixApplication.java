package io.levee.matrix;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jms.annotation.JmsListener;
import org.springframework.jms.core.JmsTemplate;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** The application that {@code scripts/spring-boot-matrix} drives over HTTP. */
@SpringBootApplication
@RestController
public class MatrixApplication {

  private final JmsTemplate jms;
  private final List<String> received = new CopyOnWriteArrayList<>();

  MatrixApplication(JmsTemplate jms) {
    this.jms = jms;
  }

  public static void main(String[] args) {
    SpringApplication.run(MatrixApplication.class, args);
  }

  @JmsListener(destination = "orders")
  void receive(String text) {
    received.add(text);
  }

  @GetMapping("/versions")
  String versions() {
    return "Boot " + SpringBootVersion.getVersion() + ", JDK " + Runtime.version().feature();
  }

  @GetMapping("/received")
  String received() {
    return String.join(" ", received);
  }

  @PostMapping("/send")
  void send(@RequestParam String text) {
    jms.convertAndSend("orders", text);
  }

  /** Returns the first message that a second context receives after it has sent "second". */
  @PostMapping("/second-context")
  Object secondContext(@RequestParam String directory) {
    try (ConfigurableApplicationContext context =
        new SpringApplicationBuilder(MatrixApplication.class)
            .web(WebApplicationType.NONE)
            .run(
                "--levee.directory=" + directory,
                "--spring.jms.listener.auto-startup=false",
                "--spring.jms.template.receive-timeout=30s")) {
      JmsTemplate second = context.getBean(JmsTemplate.class);
      second.convertAndSend("orders", "second");
      return second.receiveAndConvert("orders");
    }
  }
}
