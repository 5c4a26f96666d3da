package io.levee.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/** The classes of ActiveMQ that notice most, as they were published, on Levee. */
@Tag("slow")
@Tag("harnesses")
class ShortSetTest {

  private static final int SIDE_BY_SIDE = 3; // they wait more than they work

  @TestFactory
  Stream<DynamicTest> whatActiveMqExpectsOfItsOwnStore() throws Exception {
    List<ListedClass> quick =
        ClassList.load().classes().stream().filter(ListedClass::quick).toList();
    Map<String, ClassResult> results = runOnLevee(quick);
    return quick.stream()
        .map(test -> DynamicTest.dynamicTest(test.name(), () -> verify(results.get(test.name()))));
  }

  private static Map<String, ClassResult> runOnLevee(List<ListedClass> classes) throws Exception {
    Network network = Network.ofThisMachine();
    ClassRunner runner =
        new ClassRunner(
            Path.of("target", "short-set"), network, Duration.ofMinutes(10), LeveeCommits.UNKNOWN);
    Map<String, ClassResult> results = new ConcurrentHashMap<>();
    runner.runAll(
        classes,
        List.of(Store.LEVEE),
        SIDE_BY_SIDE,
        (test, store, result) -> results.put(test.name(), result));
    return results;
  }

  private static void verify(ClassResult result) {
    assertThat(result.failures()).isEmpty();
    assertThat(result.storesOpened()).as("Levee stores that its brokers opened").isPositive();
  }
}
