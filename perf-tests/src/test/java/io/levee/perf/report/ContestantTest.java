package io.levee.perf.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.perf.peer.BrokerPeers;
import io.levee.perf.peer.StorePeers;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@Tag("harnesses")
class ContestantTest {

  @Test
  void whoeverCanBeMeasuredIsDescribed() {
    List<String> names =
        Stream.<Enum<?>>concat(Stream.of(StorePeers.values()), Stream.of(BrokerPeers.values()))
            .map(peer -> peer.name().toLowerCase(Locale.ROOT).replace('_', '-'))
            .toList();

    assertThat(names).allMatch(Contestant::isKnown);
  }

  @Test
  void strangersLookLikeNobodyElse() {
    List<String> names = List.of("levee", "one", "kahadb", "two", "three");

    assertThat(Contestant.all(names).values())
        .hasSize(names.size())
        .doesNotHaveDuplicates()
        .extracting(each -> List.of(each.colour(), each.dashed()))
        .doesNotHaveDuplicates();
  }
}
