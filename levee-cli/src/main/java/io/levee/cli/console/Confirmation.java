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

  /** Whether there is somebody to ask; the launcher knows, Java does not. */
  public static boolean isPossible() {
    return Boolean.getBoolean("levee.answers");
  }

  /** Asks, and answers whether the next line of {@code in} is a yes; the end of it is none. */
  public static boolean given(String question, InputStream in, PrintWriter out) throws IOException {
    out.print(question + " Type yes to continue: ");
    out.flush();
    String answer =
        new BufferedReader(new InputStreamReader(in, Charset.defaultCharset())).readLine();
    return answer != null && answer.strip().equalsIgnoreCase("yes");
  }
}
