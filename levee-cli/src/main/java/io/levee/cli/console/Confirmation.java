package io.levee.cli.console;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.charset.Charset;

/** Asks the person at the terminal before something is done that cannot be undone. */
public final class Confirmation {

  private Confirmation() {}

  /** Whether the user can be prompted. The launcher script detects this. */
  public static boolean isPossible() {
    return Boolean.getBoolean("levee.answers");
  }

  /** Prompts, and returns whether the next line of {@code in} is "yes". End of input is no. */
  public static boolean given(String question, InputStream in, PrintWriter out) throws IOException {
    out.print(question + " Type yes to continue: ");
    out.flush();
    String answer =
        new BufferedReader(new InputStreamReader(in, Charset.defaultCharset())).readLine();
    return answer != null && answer.strip().equalsIgnoreCase("yes");
  }
}
