package io.levee.spring;

import java.util.stream.Stream;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** Matches if {@code levee.node-id} or {@code levee.peers} is set. The adapter requires both. */
final class OnReplication implements Condition {

  /** The opposite condition. */
  static final class Absent implements Condition {
    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
      return !new OnReplication().matches(context, metadata);
    }
  }

  @Override
  public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
    Binder binder = Binder.get(context.getEnvironment());
    return Stream.of("levee.node-id", "levee.peers")
        .anyMatch(name -> !binder.bind(name, String.class).orElse("").isEmpty());
  }
}
