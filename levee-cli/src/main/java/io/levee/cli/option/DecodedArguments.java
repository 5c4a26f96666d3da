package io.levee.cli.option;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.levee.store.PlainText;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Stack;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.TypeConversionException;

/**
 * Refuses arguments that the JVM could not decode. It replaces such bytes silently, so the command
 * would otherwise act on a different destination or file.
 */
public final class DecodedArguments implements IParameterPreprocessor {

  private static final char REPLACEMENT = '\ufffd';
  private static final Path RAW_ARGUMENTS = Path.of("/proc/self/cmdline");
  private static final String ENCODING = System.getProperty("sun.jnu.encoding");

  @Override
  public boolean preprocess(
      Stack<String> arguments, CommandSpec command, ArgSpec unused, Map<String, Object> info) {
    for (String argument : arguments) {
      if (argument.indexOf(REPLACEMENT) >= 0 && !wasTypedSo(argument)) {
        String shown = PlainText.of(argument.replace(REPLACEMENT, '?'));
        throw new ParameterException(
            command.commandLine(), cannotDecode("the argument '" + shown + "'"));
      }
    }
    return false;
  }

  /** Converts a path. Java resolves a relative one against the decoded working directory. */
  public static Path path(String text) {
    Path path = Path.of(text);
    String working = System.getProperty("user.dir");
    if (!path.isAbsolute() && !new File(working).isDirectory()) {
      throw new TypeConversionException(
          cannotDecode("the working directory '" + PlainText.of(working) + "'"));
    }
    return withoutMissingDetours(path);
  }

  /**
   * Drops {@code new/..} where {@code new} does not exist. Java would create the directory that
   * such a path means, and then fail to find it. An existing name stays: it may be a link.
   */
  private static Path withoutMissingDetours(Path path) {
    Path result = path.getRoot() == null ? Path.of("") : path.getRoot();
    for (Path name : path) {
      boolean missing = Files.notExists(result, NOFOLLOW_LINKS);
      if (missing && name.toString().equals("..")) {
        result = result.getParent() == null ? Path.of(".") : result.getParent();
      } else if (!missing || !name.toString().equals(".")) {
        result = result.resolve(name);
      }
    }
    return result;
  }

  /** A name may contain the replacement character itself. Only Linux shows the original bytes. */
  private static boolean wasTypedSo(String argument) {
    if (!UTF_8.name().equals(ENCODING) || !Files.isReadable(RAW_ARGUMENTS)) {
      return false;
    }
    try {
      String bytes = new String(argument.getBytes(UTF_8), ISO_8859_1);
      return Files.readString(RAW_ARGUMENTS, ISO_8859_1).contains('\0' + bytes + '\0');
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String cannotDecode(String what) {
    String remedy =
        UTF_8.name().equals(ENCODING)
            ? "Write it in UTF-8, or set LC_ALL to the locale that it is written in."
            : "Use a UTF-8 locale, for example LC_ALL=C.UTF-8.";
    return "Cannot decode %s in this locale's encoding, %s. %s".formatted(what, ENCODING, remedy);
  }
}
