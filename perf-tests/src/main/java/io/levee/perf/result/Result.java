package io.levee.perf.result;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/**
 * The rounds of all peers in one setting of a trial.
 *
 * @param trial the trial's name
 * @param setting the setting
 * @param turns the rounds of each peer, by its name. A peer whose ratios were precise early lacks
 *     the last rounds
 */
public record Result(String trial, Setting setting, Map<String, List<Turn>> turns) {

  public Result {
    turns = Collections.unmodifiableMap(new LinkedHashMap<>(turns));
  }

  /** Returns the trial and setting in one line, which is unique within a run. */
  public String title() {
    return setting.values().isEmpty() ? trial : trial + " " + setting;
  }

  /** Returns a peer's metric over all rounds; empty if the peer or the metric is missing. */
  public Optional<Spread> figure(String contestant, String figure) {
    return Spread.of(
        turns.getOrDefault(contestant, List.of()).stream()
            .filter(turn -> turn.figures().containsKey(figure))
            .mapToDouble(turn -> turn.figures().get(figure))
            .toArray());
  }

  /** Divides one peer's metric by another's, round by round. */
  public Optional<Spread> ratio(String contestant, String other, String figure) {
    return ratio(contestant, this, other, figure);
  }

  /**
   * Divides a peer's metric by that of a peer in {@code elsewhere}. It pairs the rounds, because
   * rounds that are close in time suffer the same noise.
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
        .mapToDouble(round ->
            ours.get(round).figures().get(figure) / theirs.get(round).figures().get(figure))
        .toArray();
  }
}
