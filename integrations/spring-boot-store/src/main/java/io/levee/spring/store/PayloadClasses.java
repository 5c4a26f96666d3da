package io.levee.spring.store;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Field;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.lang.reflect.WildcardType;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Looks at the classes of the objects in a payload, which erasure and JSON both lose. It takes all
 * values of one place together, such as the elements of a set, so it needs no order and no {@code
 * equals}. It does not compare values: a mapper may change those on purpose, as it does time zones.
 */
final class PayloadClasses {

  private static final byte[] EMPTY_OBJECT = {'{', '}'};

  /** What Jackson reads for a declared type that tells it nothing, besides numbers. */
  private static final Set<Class<?>> UNTYPED = Set.of(Map.class, Collection.class, String.class);

  /**
   * Something that holds values: a bean's property, or the elements, keys or values of a container.
   */
  private record Part(
      String name,
      Function<Object, Stream<?>> values,
      Function<ResolvableType, ResolvableType> type) {}

  private static final Part ELEMENTS =
      new Part(
          "[]",
          all -> all instanceof Object[] array ? Stream.of(array) : ((Collection<?>) all).stream(),
          type -> type.isArray() ? type.getComponentType() : type.as(Iterable.class).getGeneric(0));
  private static final Part KEYS =
      new Part(
          ".keySet()[]",
          map -> ((Map<?, ?>) map).keySet().stream(),
          type -> type.asMap().getGeneric(0));
  private static final Part VALUES =
      new Part(
          ".values()[]",
          map -> ((Map<?, ?>) map).values().stream(),
          type -> type.asMap().getGeneric(1));
  private static final Part CONTENT =
      new Part(".get()", optional -> ((Optional<?>) optional).stream(), type -> type.getGeneric(0));

  /** In the order of their type parameters. */
  private static final Map<Class<?>, List<Part>> CONTAINERS =
      Map.of(
          Collection.class, List.of(ELEMENTS),
          Map.class, List.of(KEYS, VALUES),
          Optional.class, List.of(CONTENT));

  /** The type is resolved only for a value that has changed its class. */
  private record Place(String path, Supplier<ResolvableType> type, boolean inMap) {}

  private final ApplicationMapper json;
  private final UnrelatedClasses unrelated;
  private final Map<Class<?>, List<Member>> properties = new ConcurrentHashMap<>();
  private final Map<Class<?>, List<Part>> parts = new ConcurrentHashMap<>(CONTAINERS);

  PayloadClasses(ApplicationMapper json) {
    this.json = json;
    this.unrelated = new UnrelatedClasses(json);
  }

  /** Returns how {@code sent} has changed by being read as {@code declared}, with the remedy. */
  Optional<String> change(Object sent, byte[] body, Object arrived, Type declared) {
    if (arrived == null) {
      return Optional.of("It would arrive as null. Declare the listener's parameter as Optional.");
    }
    if (Arrays.equals(body, EMPTY_OBJECT) && hasOnlyHiddenFields(kindOf(sent))) {
      return Optional.of("Jackson writes none of its fields. Add getters, or make it a record.");
    }
    if (sent.getClass() == arrived.getClass() && partsOf(kindOf(sent)).isEmpty()) {
      return Optional.empty();
    }
    return change(
        List.of(sent),
        List.of(arrived),
        new Place("payload", () -> ResolvableType.forType(declared), false),
        Collections.newSetFromMap(new IdentityHashMap<>()));
  }

  private Optional<String> change(List<?> sent, List<?> arrived, Place place, Set<Object> seen) {
    if (arrived.isEmpty()) {
      return Optional.empty(); // a property that is only written
    }
    Map<Class<?>, List<Object>> arrivedKinds = byKind(arrived);
    for (Map.Entry<Class<?>, List<Object>> kind : byKind(sent).entrySet()) {
      List<Object> twins = arrivedKinds.get(kind.getKey());
      if (twins == null) {
        if (!mayChange(kind.getValue(), arrived, place)) {
          return Optional.of(
              ("The %s at '%s' would arrive as a %s, because its type there is %s. Declare its"
                      + " class in the listener, annotate a base type with @JsonTypeInfo and"
                      + " @JsonSubTypes, or make a base class that is never sent abstract.")
                  .formatted(
                      kind.getValue().get(0).getClass().getTypeName(),
                      place.path(),
                      arrivedKinds.keySet().stream()
                          .map(Class::getTypeName)
                          .collect(Collectors.joining(" or ")),
                      place.type().get().toClass().getTypeName()));
        }
        if (unrelated.losesAll(kind.getValue(), arrived)) {
          return Optional.of(
              ("Nothing of the %s at '%s' would arrive, because the listener's %s has none of its"
                      + " properties. Check the queue's name, or send the listener's type.")
                  .formatted(
                      kind.getKey().getTypeName(),
                      place.path(),
                      arrived.get(0).getClass().getTypeName()));
        }
        continue;
      }
      List<Part> inner = partsOf(kind.getKey());
      if (inner.isEmpty() || !seen.addAll(twins)) {
        continue; // nothing inside, or a cycle
      }
      for (Part part : inner) {
        Optional<String> change =
            change(
                valuesOf(part, kind.getValue()),
                valuesOf(part, twins),
                new Place(
                    place.path() + part.name(),
                    () -> part.type().apply(place.type().get()),
                    part.equals(VALUES)),
                seen);
        if (change.isPresent()) {
          return change;
        }
      }
    }
    return Optional.empty();
  }

  /** Decides on values of one class, of which none has arrived as that class. */
  private boolean mayChange(List<Object> sent, List<?> arrived, Place place) {
    Object first = sent.get(0);
    Class<?> declared = ClassUtils.resolvePrimitiveIfNecessary(place.type().get().toClass());
    if (!declared.isInstance(first)) {
      return true; // the listener asks for another type: a long for an int, or its own DTO
    }
    if (first instanceof Number && isJdk(first.getClass())) {
      return decimals(arrived).containsAll(decimals(sent));
    }
    // A value with its own serializer, such as a UUID or a Timestamp, has lost no property. In a
    // Map<String, Object> it is expected in its JSON form.
    return propertiesOf(kindOf(first)).isEmpty()
        && !first.getClass().isRecord()
        && (place.inMap()
            || arrived.stream()
                .noneMatch(value -> value instanceof Number || UNTYPED.contains(kindOf(value))));
  }

  private static Set<Object> decimals(List<?> values) {
    return values.stream()
        .map(value ->
            value instanceof Number number && Double.isFinite(number.doubleValue())
                ? new BigDecimal(number.toString()).stripTrailingZeros()
                : value.toString())
        .collect(Collectors.toSet());
  }

  private boolean hasOnlyHiddenFields(Class<?> kind) {
    return isBean(kind) && !fieldsOf(kind).isEmpty() && propertiesOf(kind).isEmpty();
  }

  static boolean isBean(Class<?> kind) {
    return !isJdk(kind) && !Iterable.class.isAssignableFrom(kind); // a JsonNode
  }

  static List<Field> fieldsOf(Class<?> kind) {
    List<Field> fields = new ArrayList<>();
    ReflectionUtils.doWithFields(
        kind,
        fields::add,
        field ->
            !field.isSynthetic()
                && (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0);
    return fields;
  }

  /** Returns the type that a listener must be expected to declare for {@code payload}. */
  Type typeOf(Object payload) {
    return typeOf(List.of(payload)).getType();
  }

  private ResolvableType typeOf(List<?> values) {
    Class<?> common = commonClass(byKind(values).keySet());
    TypeVariable<?>[] variables = common.getTypeParameters();
    if (variables.length == 0) {
      return ResolvableType.forClass(common);
    }
    ResolvableType[] arguments = new ResolvableType[variables.length];
    for (int i = 0; i < arguments.length; i++) {
      int index = i;
      arguments[i] =
          typeOf(values.stream().flatMap(value -> argumentValues(value, common, index)).toList());
    }
    return ResolvableType.forClassWithGenerics(common, arguments);
  }

  private static Class<?> commonClass(Set<Class<?>> kinds) {
    if (kinds.isEmpty()) {
      return Object.class;
    }
    Class<?> first = kinds.iterator().next();
    if (kinds.size() == 1) {
      // A listener may take any base class that can be instantiated, and would silently get one.
      Class<?> base = first;
      for (Class<?> up = first; up != null && !isJdk(up); up = up.getSuperclass()) {
        base = Modifier.isAbstract(up.getModifiers()) ? base : up;
      }
      while (isJdk(base) && !Modifier.isPublic(base.getModifiers())) {
        base = base.getSuperclass(); // a ZoneId
      }
      return base;
    }
    return supertypes(first)
        .filter(type -> !isJdk(type) && kinds.stream().allMatch(type::isAssignableFrom))
        .max(Comparator.comparing(PayloadClasses::hasTypeNames))
        .orElse(Object.class);
  }

  private static Stream<Class<?>> supertypes(Class<?> type) {
    return Stream.concat(
        Stream.of(type),
        Stream.concat(Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()))
            .flatMap(PayloadClasses::supertypes));
  }

  private static boolean hasTypeNames(Class<?> type) {
    return MergedAnnotations.from(type).isPresent("com.fasterxml.jackson.annotation.JsonTypeInfo");
  }

  /**
   * Returns what {@code value} holds of the type that is argument {@code index} of {@code owner}.
   */
  private Stream<?> argumentValues(Object value, Class<?> owner, int index) {
    Class<?> kind = kindOf(value);
    List<Part> container = CONTAINERS.get(kind);
    if (container != null) {
      return container.stream()
          .skip(index)
          .limit(1)
          .flatMap(part -> valuesOf(part, List.of(value)).stream());
    }
    Type variable = ResolvableType.forClass(kind).as(owner).getGeneric(index).getType();
    return propertiesOf(kind).stream()
        .flatMap(property ->
            read(property, value).flatMap(held -> boundTo(variable, typeOf(property), held)));
  }

  private Stream<?> boundTo(Type variable, Type type, Object value) {
    if (type instanceof WildcardType wildcard) {
      return boundTo(variable, wildcard.getUpperBounds()[0], value);
    }
    if (type instanceof GenericArrayType array) {
      return argumentValues(value, Collection.class, 0)
          .flatMap(element -> boundTo(variable, array.getGenericComponentType(), element));
    }
    if (type instanceof ParameterizedType generic) {
      List<Object> found = new ArrayList<>();
      Type[] arguments = generic.getActualTypeArguments();
      for (int i = 0; i < arguments.length; i++) {
        Type argument = arguments[i];
        argumentValues(value, (Class<?>) generic.getRawType(), i)
            .forEach(held -> boundTo(variable, argument, held).forEach(found::add));
      }
      return found.stream();
    }
    return variable.equals(type) ? Stream.of(value) : Stream.empty();
  }

  private static Map<Class<?>, List<Object>> byKind(List<?> values) {
    Map<Class<?>, List<Object>> kinds = new LinkedHashMap<>();
    values.forEach(
        value -> kinds.computeIfAbsent(kindOf(value), k -> new ArrayList<>()).add(value));
    return kinds;
  }

  /** Returns the class, without the differences between containers, and without proxies. */
  private static Class<?> kindOf(Object value) {
    if (value instanceof Collection<?> || value instanceof Object[]) {
      return Collection.class;
    }
    if (value instanceof Map<?, ?>) {
      return Map.class;
    }
    Class<?> type = ClassUtils.getUserClass(value);
    boolean generated = type.isAnonymousClass() || type.getName().contains("$HibernateProxy");
    return generated && type.getSuperclass() != Object.class ? type.getSuperclass() : type;
  }

  private static boolean isJdk(Class<?> type) {
    return type.getClassLoader() == null
        || type.getClassLoader().equals(ClassLoader.getPlatformClassLoader());
  }

  private static List<?> valuesOf(Part part, List<?> holders) {
    return holders.stream().flatMap(part.values()).filter(Objects::nonNull).toList();
  }

  /** Leaves out the properties that cannot change their class, which is all of a plain record's. */
  private List<Part> partsOf(Class<?> kind) {
    return parts.computeIfAbsent(
        kind,
        bean ->
            propertiesOf(bean).stream()
                .filter(property -> !isFixed(typeOf(property)))
                .map(property ->
                    new Part(
                        "." + property.getName(),
                        holder -> read(property, holder),
                        owner -> ResolvableType.forType(typeOf(property), owner)))
                .toList());
  }

  private static boolean isFixed(Type type) {
    return type instanceof Class<?> plain
        && !plain.isArray()
        && plain.getTypeParameters().length == 0
        && (plain.isEnum() || (isJdk(plain) && Modifier.isFinal(plain.getModifiers())));
  }

  private List<Member> propertiesOf(Class<?> kind) {
    return properties.computeIfAbsent(
        kind,
        bean -> {
          try {
            // With @JsonValue or @JsonUnwrapped, Jackson also names those of another class.
            return json.properties(bean).stream()
                .filter(
                    member -> member != null && member.getDeclaringClass().isAssignableFrom(bean))
                .toList();
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
  }

  private static Type typeOf(Member property) {
    return property instanceof Method getter
        ? getter.getGenericReturnType()
        : ((Field) property).getGenericType();
  }

  /** Jackson has made the member accessible. */
  private static Stream<?> read(Member property, Object bean) {
    try {
      return Stream.ofNullable(
          property instanceof Method getter ? getter.invoke(bean) : ((Field) property).get(bean));
    } catch (InvocationTargetException e) {
      return Stream.empty(); // a getter of the copy that computes from a field which is not sent
    } catch (IllegalAccessException e) {
      throw new IllegalArgumentException("Cannot read " + property, e);
    }
  }
}
