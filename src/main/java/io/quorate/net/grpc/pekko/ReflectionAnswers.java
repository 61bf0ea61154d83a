package io.quorate.net.grpc.pekko;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.GenericDescriptor;
import grpc.reflection.v1alpha.reflection.ErrorResponse;
import grpc.reflection.v1alpha.reflection.ExtensionNumberResponse;
import grpc.reflection.v1alpha.reflection.FileDescriptorResponse;
import grpc.reflection.v1alpha.reflection.ListServiceResponse;
import grpc.reflection.v1alpha.reflection.ReflectionProto;
import grpc.reflection.v1alpha.reflection.ServerReflection;
import grpc.reflection.v1alpha.reflection.ServerReflectionRequest;
import grpc.reflection.v1alpha.reflection.ServerReflectionResponse;
import grpc.reflection.v1alpha.reflection.ServiceResponse;
import io.quorate.base.EtcdError.Code;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.pekko.NotUsed;
import org.apache.pekko.grpc.ServiceDescription;
import org.apache.pekko.stream.scaladsl.Source;
import org.jspecify.annotations.Nullable;
import scala.collection.immutable.Seq;
import scala.jdk.javaapi.CollectionConverters;

/**
 * The responses of server reflection. Pekko gRPC's own implementation omits imports, enums, nested
 * types and errors, which the specification demands. Immutable.
 */
final class ReflectionAnswers implements ServerReflection {
  private final List<ServiceResponse> services = new ArrayList<>();
  private final Map<String, FileDescriptor> byName = new HashMap<>();
  private final Map<String, FileDescriptor> bySymbol = new HashMap<>();

  ReflectionAnswers(List<ServiceDescription> described) {
    described.forEach(service -> addService(service.name(), service.descriptor()));
    FileDescriptor alpha = ReflectionProto.javaDescriptor();
    for (FileDescriptor own : List.of(versionOne(alpha), alpha)) {
      addService(own.getServices().get(0).getFullName(), own);
    }
  }

  /** Version 1 differs from its alpha only in the names of the file and the package. */
  private static FileDescriptor versionOne(FileDescriptor alpha) {
    FileDescriptorProto.Builder file =
        alpha.toProto().toBuilder()
            .setName("grpc/reflection/v1/reflection.proto")
            .setPackage(renamed(alpha.getPackage()))
            .clearOptions();
    for (DescriptorProto.Builder message : file.getMessageTypeBuilderList()) {
      message.getFieldBuilderList().stream()
          .filter(field -> field.hasTypeName())
          .forEach(field -> field.setTypeName(renamed(field.getTypeName())));
    }
    var method = file.getServiceBuilder(0).getMethodBuilder(0);
    method.setInputType(renamed(method.getInputType()));
    method.setOutputType(renamed(method.getOutputType()));
    try {
      return FileDescriptor.buildFrom(
          file.build(), alpha.getDependencies().toArray(FileDescriptor[]::new));
    } catch (DescriptorValidationException e) {
      throw new IllegalStateException("the renamed descriptor is invalid", e);
    }
  }

  private static String renamed(String name) {
    return name.replace("v1alpha", "v1");
  }

  private void addService(String name, FileDescriptor file) {
    services.add(ServiceResponse.defaultInstance().withName(name));
    for (FileDescriptor each : withImports(file, new LinkedHashSet<>())) {
      byName.put(each.getName(), each);
      addSymbols(each.getServices());
      each.getServices().forEach(service -> addSymbols(service.getMethods()));
      addSymbols(each.getEnumTypes());
      addMessages(each.getMessageTypes());
    }
  }

  private void addMessages(List<Descriptor> messages) {
    addSymbols(messages);
    for (Descriptor message : messages) {
      addSymbols(message.getFields());
      addSymbols(message.getEnumTypes());
      addMessages(message.getNestedTypes());
    }
  }

  private void addSymbols(List<? extends GenericDescriptor> symbols) {
    symbols.forEach(symbol -> bySymbol.put(symbol.getFullName(), symbol.getFile()));
  }

  private static Set<FileDescriptor> withImports(FileDescriptor file, Set<FileDescriptor> found) {
    if (found.add(file)) {
      file.getDependencies().forEach(imported -> withImports(imported, found));
    }
    return found;
  }

  @Override
  public Source<ServerReflectionResponse, NotUsed> serverReflectionInfo(
      Source<ServerReflectionRequest, NotUsed> requests) {
    return requests.asJava().map(this::answer).asScala();
  }

  private ServerReflectionResponse answer(ServerReflectionRequest request) {
    ServerReflectionResponse response =
        ServerReflectionResponse.defaultInstance()
            .withValidHost(request.host())
            .withOriginalRequest(request);
    var question = request.messageRequest();
    if (question.isListServices()) {
      return response.withListServicesResponse(ListServiceResponse.of(seq(services)));
    } else if (question.isFileByFilename()) {
      return withFile(response, byName.get(request.getFileByFilename()), "file");
    } else if (question.isFileContainingSymbol()) {
      return withFile(response, bySymbol.get(request.getFileContainingSymbol()), "symbol");
    } else if (question.isFileContainingExtension()) {
      // No file of the API declares extensions.
      return withFile(response, null, "extension");
    } else if (question.isAllExtensionNumbersOfType()) {
      String type = request.getAllExtensionNumbersOfType();
      return bySymbol.containsKey(type)
          ? response.withAllExtensionNumbersResponse(
              ExtensionNumberResponse.defaultInstance().withBaseTypeName(type))
          : withFile(response, null, "type");
    }
    return response.withErrorResponse(error(Code.INVALID_ARGUMENT, "empty request"));
  }

  private static ServerReflectionResponse withFile(
      ServerReflectionResponse response, @Nullable FileDescriptor file, String asked) {
    if (file == null) {
      return response.withErrorResponse(error(Code.NOT_FOUND, asked + " not found"));
    }
    List<ByteString> files =
        withImports(file, new LinkedHashSet<>()).stream()
            .map(each -> each.toProto().toByteString())
            .toList();
    return response.withFileDescriptorResponse(FileDescriptorResponse.of(seq(files)));
  }

  private static ErrorResponse error(Code code, String message) {
    return ErrorResponse.of(code.number(), message);
  }

  private static <T> Seq<T> seq(List<T> elements) {
    return CollectionConverters.asScala(elements).toList();
  }
}
