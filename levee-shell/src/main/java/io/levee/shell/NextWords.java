package io.levee.shell;

import io.levee.shell.grammar.ShellParser;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.antlr.v4.runtime.Token;
import org.antlr.v4.runtime.atn.ATNState;
import org.antlr.v4.runtime.atn.RuleStopState;
import org.antlr.v4.runtime.atn.RuleTransition;
import org.antlr.v4.runtime.atn.Transition;
import org.antlr.v4.runtime.misc.IntervalSet;

/** Finds the tokens that may follow the start of a statement, by walking the grammar. */
final class NextWords {

  /** A state of the grammar, and where parsing continues after its rule. */
  private record Place(ATNState state, Place caller) {}

  private Set<Place> places =
      Set.of(new Place(ShellParser._ATN.ruleToStartState[ShellParser.RULE_statement], null));

  private NextWords() {}

  /**
   * Returns the token types that may follow. A keyword is included only where it acts as a keyword,
   * and not where it would be a name.
   */
  static IntervalSet after(List<Token> beginning) {
    NextWords walk = new NextWords();
    beginning.forEach(token -> walk.step(token.getType()));
    IntervalSet next = new IntervalSet();
    for (Place place : walk.reachable(false)) {
      for (Transition transition : place.state().getTransitions()) {
        if (!transition.isEpsilon()) {
          next.addAll(transition.label());
        }
      }
    }
    return next;
  }

  private void step(int type) {
    Set<Place> behind = new HashSet<>();
    for (Place place : reachable(true)) {
      for (Transition transition : place.state().getTransitions()) {
        if (!transition.isEpsilon() && transition.label().contains(type)) {
          behind.add(new Place(transition.target, place.caller()));
        }
      }
    }
    places = behind;
  }

  /** Returns the states that are reachable without another token. */
  private Set<Place> reachable(boolean wordsAreNames) {
    Set<Place> reached = new HashSet<>();
    places.forEach(place -> reach(place, wordsAreNames, reached));
    return reached;
  }

  private static void reach(Place place, boolean wordsAreNames, Set<Place> reached) {
    if (!reached.add(place)) {
      return;
    }
    if (place.state() instanceof RuleStopState) {
      if (place.caller() != null) {
        reach(place.caller(), wordsAreNames, reached);
      }
      return;
    }
    for (Transition transition : place.state().getTransitions()) {
      if (transition instanceof RuleTransition rule) {
        if (wordsAreNames || rule.ruleIndex != ShellParser.RULE_word) {
          Place back = new Place(rule.followState, place.caller());
          reach(new Place(rule.target, back), wordsAreNames, reached);
        }
      } else if (transition.isEpsilon()) {
        reach(new Place(transition.target, place.caller()), wordsAreNames, reached);
      }
    }
  }
}
