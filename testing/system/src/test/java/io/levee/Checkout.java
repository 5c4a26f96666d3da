package io.levee;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** Finds the project's files. Each test JVM has a working directory of its own. */
public final class Checkout {

  private Checkout() {}

  public static Path file(String name) {
    return Path.of(System.getProperty("levee.checkout", "../.."), name);
  }

  /** Reads a page of the manual. */
  public static String page(String name) throws IOException {
    return Files.readString(file("docs/" + name));
  }

  /** Returns the contents of the code blocks in {@code language}. */
  public static List<String> blocks(String markdown, String language) {
    return Pattern.compile("(?s)```" + language + "\\R(.*?)```")
        .matcher(markdown)
        .results()
        .map(block -> block.group(1))
        .toList();
  }
}
