package io.levee.compatibility;

import io.levee.shell.Shell;
import io.levee.store.MessageStore;
import java.io.PrintWriter;
import java.io.StringReader;
import java.io.StringWriter;
import java.util.List;

/** Runs scripts through the shell's public entry point. */
public final class ShellScripts {
  private ShellScripts() {}

  /** Returns one answer or error per statement, after the topic consumers have caught up. */
  public static List<String> run(MessageStore store, boolean signedIn, String script) {
    StringWriter output = new StringWriter();
    try (Shell shell = new Shell(store);
        PrintWriter out = new PrintWriter(output)) {
      shell.run(new StringReader(script), signedIn, true, out, out);
    }
    return output.toString().lines().toList();
  }
}
