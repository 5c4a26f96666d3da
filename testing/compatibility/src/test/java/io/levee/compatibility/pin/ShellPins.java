package io.levee.compatibility.pin;

import io.levee.compatibility.Resources;
import io.levee.compatibility.ShellScripts;
import io.levee.compatibility.fixture.Fixture;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.store.MessageStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Runs a script with every statement and clause, and observes each field of each answer, or the
 * error code. The script has one statement per line; a blank line starts a new shell.
 */
final class ShellPins {
  private static final Pattern GENERATED_IDENTITY = Pattern.compile("[0-9a-f-]{36}");

  private ShellPins() {}

  static List<String> answers(Path scratch) throws IOException {
    List<String> pins = new ArrayList<>();
    int number = 0;
    try (MessageStore store = LevelDbMessageStore.open(scratch, Fixture.OPTIONS)) {
      for (String script :
          Files.readString(Resources.path("scripts/statements.txt")).split("\n\n", -1)) {
        var answers =
            ShellScripts.run(store, !script.startsWith("-- anonymous"), script).iterator();
        for (String statement : script.lines().filter(line -> !line.startsWith("--")).toList()) {
          String prefix = String.format(Locale.ROOT, "%03d %s => ", ++number, statement);
          facts(answers.next()).forEach(fact -> pins.add(prefix + fact));
        }
      }
    }
    return pins;
  }

  private static List<String> facts(String answer) throws IOException {
    if (!answer.startsWith("{")) {
      return List.of(answer.replaceFirst("^line \\d+: (\\w+).*", "error $1"));
    }
    List<String> facts = new ArrayList<>();
    JsonPins.leaves(answer)
        .forEach((path, value) -> {
          boolean varies =
              path.endsWith(".due")
                  || path.endsWith(".stopped")
                  || GENERATED_IDENTITY.matcher(value.asText()).matches();
          facts.add(path + (varies ? ": " + value.getNodeType() : " = " + value));
        });
    return List.copyOf(facts);
  }
}
