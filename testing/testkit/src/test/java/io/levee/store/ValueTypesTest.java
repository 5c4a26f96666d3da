package io.levee.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.junit.jupiter.api.Test;

final class ValueTypesTest {

  @Test
  void aNameIsValidExactlyIfUtf8CanEncodeIt() {
    char[] alphabet = {'a', 0, 0xD7FF, 0xD800, 0xDBFF, 0xDC00, 0xDFFF, 0xE000, 0xFFFF};
    Random random = new Random(47);
    for (int round = 0; round < 5_000; round++) {
      StringBuilder name = new StringBuilder();
      random.ints(round % 5, 0, alphabet.length).forEach(i -> name.append(alphabet[i]));

      assertThat(Unicode.isValid(name.toString()))
          .as("%s", name.chars().boxed().toList())
          .isEqualTo(UTF_8.newEncoder().canEncode(name));
    }
  }

  @Test
  void positionsAreEqualIfAllComponentsAre() {
    assertThat(new Position(1, 2, 3))
        .isEqualTo(new Position(1, 2, 3))
        .hasSameHashCodeAs(new Position(1, 2, 3))
        .isNotIn(new Position(2, 2, 3), new Position(1, 1, 3), new Position(1, 2, 4), null);
  }

  @Test
  void destinationsAreEqualIfKindAndNameAre() {
    Destination same = Destination.queue(String.join("", "or", "ders"));

    assertThat(Destination.queue("orders"))
        .isEqualTo(same)
        .hasSameHashCodeAs(same)
        .isNotIn(Destination.topic("orders"), Destination.queue("Orders"), null);
  }
}
