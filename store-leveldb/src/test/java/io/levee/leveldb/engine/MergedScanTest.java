package io.levee.leveldb.engine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class MergedScanTest {

  private static final List<String> ALL = List.of("a=new", "b=old", "c=new", "f=old", "g=new");

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5, 6})
  void deferredWritesAddReplaceAndHideUntilTheVisitorHasEnough(int wanted) {
    NavigableMap<byte[], Optional<byte[]>> deferred = new TreeMap<>(Arrays::compareUnsigned);
    Stream.of("a", "c", "g").forEach(key -> deferred.put(bytes(key), Optional.of(bytes("new"))));
    Stream.of("d", "e", "h").forEach(key -> deferred.put(bytes(key), Optional.empty()));
    List<String> seen = new ArrayList<>();
    MergedScan scan =
        new MergedScan(
            deferred,
            (key, value) -> {
              seen.add(new String(key, UTF_8) + "=" + new String(value, UTF_8));
              return seen.size() < wanted;
            });

    boolean exhausted =
        Stream.of("b", "c", "d", "f").allMatch(key -> scan.visit(bytes(key), bytes("old")))
            && scan.finish();

    assertThat(seen).isEqualTo(ALL.subList(0, Math.min(wanted, ALL.size())));
    assertThat(exhausted).isEqualTo(wanted > ALL.size());
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }
}
