package io.levee.shell;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.shell.grammar.ShellLexer;
import java.io.StringReader;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.antlr.v4.runtime.CharStream;
import org.antlr.v4.runtime.CharStreams;
import org.antlr.v4.runtime.CommonTokenFactory;
import org.antlr.v4.runtime.atn.LexerATNSimulator;
import org.antlr.v4.runtime.dfa.DFAState;
import org.junit.jupiter.api.Test;

class AsciiLookaheadTest {

  @Test
  void tokensAreThoseOfTheRealCharacters() {
    int[] alphabet = "漢éſ𝒳٣😀€’\u00a0\ufeff\u2028\u0301 \n'`\\-;1ems".codePoints().toArray();
    Random random = new Random(1);
    for (int i = 0; i < 2_000; i++) {
      int[] chosen = random.ints(8, 0, alphabet.length).map(at -> alphabet[at]).toArray();
      String text = new String(chosen, 0, chosen.length);

      assertThat(tokens(lexer(text)))
          .isEqualTo(tokens(new ShellLexer(CharStreams.fromString(text))));
    }
  }

  @Test
  void nonLatinTextUsesCachedTransitions() {
    ShellLexer lexer = lexer("'" + "漢😀".repeat(5_000) + "'");
    AtomicInteger misses = new AtomicInteger();
    LexerATNSimulator usual = lexer.getInterpreter();
    lexer.setInterpreter(
        new LexerATNSimulator(
            lexer, usual.atn, usual.decisionToDFA, usual.getSharedContextCache()) {
          @Override
          protected DFAState computeTargetState(CharStream input, DFAState state, int c) {
            misses.incrementAndGet();
            return super.computeTargetState(input, state, c);
          }
        });

    assertThat(lexer.nextToken().getType()).isEqualTo(ShellLexer.STRING);
    assertThat(misses).hasValueLessThan(20);
  }

  private static ShellLexer lexer(String text) {
    ShellLexer lexer = new ShellLexer(new AsciiLookahead(new StringReader(text)));
    lexer.setTokenFactory(new CommonTokenFactory(true));
    return lexer;
  }

  private static List<String> tokens(ShellLexer lexer) {
    return lexer.getAllTokens().stream().map(t -> t.getType() + " " + t.getText()).toList();
  }
}
