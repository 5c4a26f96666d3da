package io.levee.spring.store;

import java.lang.reflect.Method;
import java.util.Optional;
import java.util.stream.Stream;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Looks up types by name: those of optional libraries, and those that Spring Boot 4 has moved. */
record OptionalTypes(ConfigurableListableBeanFactory beans) {

  /** Returns the first of the types that is on the class path. */
  Optional<Class<?>> find(String... names) {
    ClassLoader loader = beans.getBeanClassLoader();
    return Stream.of(names)
        .filter(name -> ClassUtils.isPresent(name, loader))
        .findFirst()
        .map(name -> ClassUtils.resolveClassName(name, loader));
  }

  /** Returns the bean of the type that {@link #find} returns. */
  Optional<Object> bean(String... names) {
    return find(names).map(type -> beans.getBeanProvider(type).getIfAvailable());
  }

  static Object call(Object target, String name) {
    Method method = ClassUtils.getMethod(target.getClass(), name);
    ReflectionUtils.makeAccessible(method);
    return ReflectionUtils.invokeMethod(method, target);
  }

  static <T> Object call(Object target, String name, Class<T> type, T argument) {
    return ReflectionUtils.invokeMethod(
        ClassUtils.getMethod(target.getClass(), name, type), target, argument);
  }
}
