package io.levee.shell;

import com.fasterxml.jackson.databind.JsonNode;
import io.levee.shell.grammar.ShellLexer;
import io.levee.shell.grammar.ShellParser.ValueContext;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Locale;
import java.util.regex.Pattern;
import org.antlr.v4.runtime.tree.ParseTree;

/** Converts a value of a statement to JSON, which has no type for a UUID or for bytes. */
final class Literals {

  private static final Pattern UUID =
      Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

  private Literals() {}

  static JsonNode json(ValueContext value) {
    StringBuilder text = new StringBuilder();
    append(value, text);
    return Json.written(text.toString());
  }

  private static void append(ParseTree tree, StringBuilder text) {
    if (tree instanceof ValueContext value && value.type != null) {
      String literal = Json.written(value.STRING().getText()).textValue();
      text.append(value.type.getType() == ShellLexer.UUID ? uuid(literal) : bytes(literal));
    } else if (tree.getChildCount() == 0) {
      text.append(tree.getText());
    } else {
      for (int i = 0; i < tree.getChildCount(); i++) {
        append(tree.getChild(i), text);
      }
    }
  }

  private static String uuid(String literal) {
    if (!UUID.matcher(literal).matches()) {
      throw Refusal.WRONG_OPTION.because(
          "'%s' is not a UUID such as 123e4567-e89b-12d3-a456-426614174000."
              .formatted(ErrorText.abbreviated(literal)));
    }
    return "'" + literal.toLowerCase(Locale.ROOT) + "'";
  }

  private static String bytes(String literal) {
    try {
      return "{base64:'"
          + Base64.getEncoder().encodeToString(HexFormat.of().parseHex(literal))
          + "'}";
    } catch (IllegalArgumentException e) {
      throw Refusal.WRONG_OPTION.because(
          "BYTES takes pairs of hexadecimal digits such as '00ff', but got '%s'."
              .formatted(ErrorText.abbreviated(literal)));
    }
  }
}
