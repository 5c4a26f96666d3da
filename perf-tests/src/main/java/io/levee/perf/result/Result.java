package io.levee.perf.result;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/**
 * The turns of all contestants in one setting of a trial.
 *
 * @param trial the trial's name
 * @param setting the setting
 * @param turns those of each contestant, by its name, one for each round. A peer whose ratios were
 *     precise early lacks the last rounds
 */
public record Result(String trial, Setting setting, Map<String, List<Turn>> turns) {

  public Result {
    turns = Collections.unmodifiableMap(new LinkedHashMap<>(turns));
  }

  /** Trial and setting in one line; tells it from all others of a run. */
  public String title() {
    return setting.values().isEmpty() ? trial : trial + " " + setting;
  }

  /** A contestant's figure over all rounds; empty when it did not take part or has none. */
  public Optional<Spread> figure(String contestant, String figure) {
    return Spread.of(
        turns.getOrDefault(contestant, List.of()).stream()
            .filter(turn -> turn.figures().containsKey(figure))
            .mapToDouble(turn -> turn.figures().get(figure))
            .toArray());
  }

  /** One contestant's figure divided by another's, round by round. */
  public Optional<Spread> ratio(String contestant, String other, String figure) {
    return ratio(contestant, this, other, figure);
  }

  /**
   * One contestant's figure divided by what another, or itself, had in {@code elsewhere}, round by
   * round: turns that lie close together are slowed by the same neighbours.
   */
  public Optional<Spread> ratio(String contestant, Result elsewhere, String other, String figure) {
    return Spread.of(ratios(contestant, elsewhere, other, figure));
  }

  /**
   * Returns the standard error of the median of that ratio, in percent of it; empty with fewer than
   * two rounds, or a ratio that is not a positive number. It assumes log-normal ratios, so an
   * outlier raises it more than it moves the median.
   */
  public Optional<Double> errorPercent(
      String contestant, Result elsewhere, String other, String figure) {
    double[] logs =
        DoubleStream.of(ratios(contestant, elsewhere, other, figure)).map(Math::log).toArray();
    double mean = DoubleStream.of(logs).average().orElse(0);
    double squares = DoubleStream.of(logs).map(each -> (each - mean) * (each - mean)).sum();
    double ofMean = Math.sqrt(squares / (logs.length - 1) / logs.length);
    return Optional.of(100 * Math.sqrt(Math.PI / 2) * ofMean).filter(Double::isFinite);
  }

  private double[] ratios(String contestant, Result elsewhere, String other, String figure) {
    List<Turn> ours = turns.getOrDefault(contestant, List.of());
    List<Turn> theirs = elsewhere.turns.getOrDefault(other, List.of());
    return IntStream.range(0, Math.min(ours.size(), theirs.size()))
        .filter(round -> ours.get(round).figures().containsKey(figure))
        .filter(round -> theirs.get(round).figures().containsKey(figure))
        .mapToDouble(
            round ->
                ours.get(round).figures().get(figure) / theirs.get(round).figures().get(figure))
        .toArray();
  }
}
