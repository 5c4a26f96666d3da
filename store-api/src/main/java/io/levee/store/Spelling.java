package io.levee.store;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Finds the name that a mistyped one was meant to be. Only the letters of a name count. */
@Internal
public final class Spelling {

  private static final int LETTERS_PER_EDIT = 4;
  private static final int SHORTEST_OVERLAP = 3;

  private Spelling() {}

  /** Returns the closest name that is a few edits away, or that only adds a short ending. */
  public static Optional<String> nearest(String typed, List<String> names) {
    String word = letters(typed);
    return names.stream()
        .filter(name -> isNear(word, letters(name)))
        .min(Comparator.comparingInt(name -> distance(word, letters(name))));
  }

  /** Returns the closest name that contains {@code typed} or is contained in it. */
  static Optional<String> overlapping(String typed, List<String> names) {
    String word = letters(typed);
    return names.stream()
        .filter(name -> word.length() >= SHORTEST_OVERLAP)
        .filter(name -> letters(name).contains(word) || word.contains(letters(name)))
        .min(Comparator.comparingInt(name -> distance(word, letters(name))));
  }

  private static boolean isNear(String word, String name) {
    return distance(word, name) <= Math.max(1, name.length() / LETTERS_PER_EDIT)
        || (name.startsWith(word) && 2 * word.length() > name.length());
  }

  private static String letters(String name) {
    return name.toLowerCase(Locale.ROOT).replaceAll("[^a-z]", "");
  }

  /** The edit distance, in which swapping two adjacent letters is one edit. */
  private static int distance(String a, String b) {
    int[][] edits = new int[a.length() + 1][b.length() + 1];
    for (int i = 0; i <= a.length(); i++) {
      for (int j = 0; j <= b.length(); j++) {
        if (i == 0 || j == 0) {
          edits[i][j] = i + j;
          continue;
        }
        int replace = edits[i - 1][j - 1] + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
        edits[i][j] = Math.min(replace, Math.min(edits[i - 1][j], edits[i][j - 1]) + 1);
        if (i > 1
            && j > 1
            && a.charAt(i - 1) == b.charAt(j - 2)
            && a.charAt(i - 2) == b.charAt(j - 1)) {
          edits[i][j] = Math.min(edits[i][j], edits[i - 2][j - 2] + 1);
        }
      }
    }
    return edits[a.length()][b.length()];
  }
}
