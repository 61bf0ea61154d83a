import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.compiler.PluginProtos.CodeGeneratorRequest;
import com.google.protobuf.compiler.PluginProtos.CodeGeneratorResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.pekko.grpc.gen.CodeGenerator;
import org.apache.pekko.grpc.gen.SilencedLogger$;
import org.apache.pekko.grpc.gen.javadsl.JavaInterfaceCodeGenerator$;
import org.apache.pekko.grpc.gen.javadsl.JavaServerCodeGenerator$;

/**
 * Runs the generators of Pekko gRPC during the build. The arguments are the descriptor set that
 * protoc has written, and the output directory.
 *
 * <p>Pekko gRPC's Maven plugin is no alternative: it downloads protoc without Maven's mirrors and
 * credentials, and runs the copy that it finds in the shared temporary directory.
 */
final class GenerateServices {
  private static final List<CodeGenerator> GENERATORS =
      List.of(JavaInterfaceCodeGenerator$.MODULE$, JavaServerCodeGenerator$.MODULE$);

  public static void main(String[] args) throws IOException {
    List<FileDescriptorProto> protos =
        FileDescriptorSet.parseFrom(Files.readAllBytes(Path.of(args[0]))).getFileList();
    CodeGeneratorRequest request =
        CodeGeneratorRequest.newBuilder()
            .addAllProtoFile(protos)
            .addAllFileToGenerate(protos.stream().map(FileDescriptorProto::getName).toList())
            .build();
    for (CodeGenerator generator : GENERATORS) {
      CodeGeneratorResponse response = generator.run(request, SilencedLogger$.MODULE$);
      for (CodeGeneratorResponse.File file : response.getFileList()) {
        Files.writeString(Path.of(args[1], file.getName()), file.getContent());
      }
    }
  }
}
