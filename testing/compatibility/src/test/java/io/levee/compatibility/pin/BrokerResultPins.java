package io.levee.compatibility.pin;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.levee.cli.Main;
import io.levee.compatibility.Archives;
import io.levee.compatibility.LeveeCommand;
import io.levee.compatibility.Resources;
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
    Path data = scratch.resolve("data");
    Path export = scratch.resolve("orders.jsonl");
    Archives.unpack(Resources.path("archives/broker-1.zip"), scratch);
    LeveeCommand.run("export", scratch.resolve("archive"), export, "--destination=orders");
    try (ForkedJvm active = broker(data)) {
      String ready = active.awaitLineWith("\"event\":\"ready\"");
      pins.addAll(JsonPins.fields("broker ready", ready));
      try (ForkedJvm standby = broker(data)) {
        String url = "--url=" + new ObjectMapper().readTree(ready).path("address").asText();
        pins.addAll(JsonPins.result("send", "send", url, "--queue=pinned", "--count=1"));
        pins.addAll(
            JsonPins.result("receive", "receive", url, "--queue=pinned", "--count=1", "--yes"));
        pins.addAll(
            JsonPins.result("resend", "resend", export, url, "--queue=resent", "--expired=renew"));
        pins.addAll(
            JsonPins.result("purge --online", "purge", data, "resent", "--online", "--yes"));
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
