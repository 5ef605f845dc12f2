// Uses the library fabric8 as programs do, and prints what it observed.
//
//   KUBECONFIG=... NAMESPACE=default java -cp 'LIBRARIES/*' JavaClient.java [connect]
//
// With `connect`, it only reads its namespace.
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.logging.Level;
import java.util.logging.Logger;

public class JavaClient {
  static final String NAMESPACE = System.getenv("NAMESPACE");
  static final long PATIENCE_S = 60;
  static final int OBJECTS = 20;
  // On a busy machine, Vert.x warns of slow threads. Java forgets the level of a logger that no field refers to.
  static final Logger SLOW_THREADS = Logger.getLogger("io.vertx.core.impl.BlockedThreadChecker");

  static ConfigMap configMap(String name, String value) {
    return new ConfigMapBuilder().withNewMetadata().withName(name).addToLabels("by", "java").endMetadata()
        .addToData("a", value).build();
  }

  /** Returns the code with which the API refuses a call. */
  static String codeOf(Runnable call) {
    try {
      call.run();
      return "accepted";
    } catch (KubernetesClientException error) {
      return String.valueOf(error.getCode());
    }
  }

  static void until(String what, BooleanSupplier condition) throws InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_S);
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() > deadline) throw new IllegalStateException("timed out: " + what);
      Thread.sleep(50);
    }
  }

  static void write(KubernetesClient client) {
    var maps = client.configMaps().inNamespace(NAMESPACE);
    ConfigMap first = maps.resource(configMap("typed", "1")).create();
    System.out.println("a second create: " + codeOf(() -> maps.resource(configMap("typed", "1")).create()));
    var named = maps.withName("typed");
    System.out.println("edited: " + named.edit(old -> new ConfigMapBuilder(old).addToData("b", "2").build()).getData());
    System.out.println("applied: " + maps.resource(configMap("typed", "3")).forceConflicts().serverSideApply().getData());
    System.out.println("an old version: " + codeOf(() -> maps.resource(first).update()));
    named.delete();
    System.out.println("after the deletion: " + named.get());
  }

  /** The informers of fabric8 watch through WebSockets. */
  static void observe(KubernetesClient client) throws InterruptedException {
    var maps = client.configMaps().inNamespace(NAMESPACE);
    try (var informer = maps.withLabel("by", "java").inform()) {
      for (int i = 0; i < OBJECTS; i++) maps.resource(configMap("part-" + i, "0")).create();
      until("the informer has every object", () -> informer.getStore().list().size() == OBJECTS);
      maps.withLabel("by", "java").delete();
      until("the informer has seen every deletion", () -> informer.getStore().list().isEmpty());
    }
    System.out.println("the informer has seen everything");
  }

  public static void main(String[] words) throws InterruptedException {
    SLOW_THREADS.setLevel(Level.OFF);
    try (KubernetesClient client = new KubernetesClientBuilder().build()) {
      System.out.println("the namespace is " + client.namespaces().withName(NAMESPACE).get().getStatus().getPhase());
      if (words.length > 0) return;
      write(client);
      observe(client);
    }
  }
}
