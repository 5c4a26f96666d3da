package io.levee.compatibility.pin;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.levee.cli.Main;
import io.levee.testkit.ForkedJvm;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Observes the JSON of the commands that run a broker or connect to one. */
final class BrokerResultPins {
  private BrokerResultPins() {}

  static List<String> results(Path scratch) throws IOException {
    List<String> pins = new ArrayList<>();
    try (ForkedJvm active = broker(scratch)) {
      String ready = active.awaitLineWith("\"event\":\"ready\"");
      pins.addAll(JsonPins.fields("broker ready", ready));
      try (ForkedJvm standby = broker(scratch)) {
        String url = "--url=" + new ObjectMapper().readTree(ready).path("address").asText();
        pins.addAll(JsonPins.result("send", "send", url, "--queue=pinned", "--count=1"));
        pins.addAll(JsonPins.result("receive", "receive", url, "--queue=pinned", "--count=1"));
        pins.addAll(
            JsonPins.fields("broker standby", standby.awaitLineWith("\"event\":\"standby\"")));
      }
    }
    pins.addAll(
        JsonPins.result(
            "demo", "demo", "--messages=1", "--producers=1", "--consumers=1", "--kills=0"));
    return pins;
  }

  private static ForkedJvm broker(Path directory) throws IOException {
    return ForkedJvm.start(
        Main.class, "broker", "--directory=" + directory, "--port=0", "--disk-reserve=0", "--json");
  }
}
