# SPDX-License-Identifier: Apache-2.0
# What failoverd needs of libsodium for Windows, static: signatures, BLAKE2b, SHA-256, X25519,
# SipHash, XChaCha20-Poly1305, and what sodium_init() prepares. The portable code alone; signatures
# have no other.
project('libsodium', 'c', version: '1.0.18', default_options: 'c_std=gnu11')
add_project_arguments('-w', '-Wno-error', language: 'c') # not ours to mend
if host_machine.system() != 'windows'
  error('install libsodium: this build of it is for Windows')
endif
cc = meson.get_compiler('c')
# As its own configure would find and set them. With HAVE_INLINE_ASM the compiler cannot make a
# comparison of secrets end early.
defines = ['-DCONFIGURED=1', '-DHAVE_INLINE_ASM=1', '-DHAVE_GCC_MEMORY_FENCES=1', '-DHAVE_RAISE=1',
  '-DNATIVE_LITTLE_ENDIAN=1', '-DSODIUM_STATIC', '-D_GNU_SOURCE', '-fno-strict-aliasing',
  '-fno-strict-overflow']
if cc.sizeof('__int128') == 16
  defines += '-DHAVE_TI_MODE=1'
endif
headers = include_directories('src/libsodium/include')
own_headers = [headers, include_directories('src/libsodium/include/sodium')]
# Much of these is never called, and only link-time optimization drops it: the linker keeps all that
# has unwind tables. What is called of them with a secret is called from the files below.
partly_used = static_library('sodium_partly_used',
  'src/libsodium/crypto_core/ed25519/core_ed25519.c',
  'src/libsodium/crypto_core/ed25519/ref10/ed25519_ref10.c',
  'left_out.c',
  include_directories: own_headers, c_args: defines, override_options: 'optimization=2')
# It counts on the compiler not seeing across these files.
sodium = static_library('sodium',
  'src/libsodium/crypto_aead/xchacha20poly1305/sodium/aead_xchacha20poly1305.c',
  'src/libsodium/crypto_core/hchacha20/core_hchacha20.c',
  'src/libsodium/crypto_generichash/blake2b/generichash_blake2.c',
  'src/libsodium/crypto_generichash/blake2b/ref/blake2b-compress-ref.c',
  'src/libsodium/crypto_generichash/blake2b/ref/blake2b-ref.c',
  'src/libsodium/crypto_generichash/blake2b/ref/generichash_blake2b.c',
  'src/libsodium/crypto_generichash/crypto_generichash.c',
  'src/libsodium/crypto_hash/sha256/cp/hash_sha256_cp.c',
  'src/libsodium/crypto_hash/sha256/hash_sha256.c',
  'src/libsodium/crypto_hash/sha512/cp/hash_sha512_cp.c',
  'src/libsodium/crypto_hash/sha512/hash_sha512.c',
  'src/libsodium/crypto_onetimeauth/poly1305/donna/poly1305_donna.c',
  'src/libsodium/crypto_onetimeauth/poly1305/onetimeauth_poly1305.c',
  'src/libsodium/crypto_scalarmult/crypto_scalarmult.c',
  'src/libsodium/crypto_scalarmult/curve25519/ref10/x25519_ref10.c',
  'src/libsodium/crypto_scalarmult/curve25519/scalarmult_curve25519.c',
  'src/libsodium/crypto_shorthash/crypto_shorthash.c',
  'src/libsodium/crypto_shorthash/siphash24/ref/shorthash_siphash24_ref.c',
  'src/libsodium/crypto_shorthash/siphash24/shorthash_siphash24.c',
  'src/libsodium/crypto_sign/crypto_sign.c',
  'src/libsodium/crypto_sign/ed25519/ref10/keypair.c',
  'src/libsodium/crypto_sign/ed25519/ref10/open.c',
  'src/libsodium/crypto_sign/ed25519/ref10/sign.c',
  'src/libsodium/crypto_sign/ed25519/sign_ed25519.c',
  'src/libsodium/crypto_stream/chacha20/ref/chacha20_ref.c',
  'src/libsodium/crypto_stream/chacha20/stream_chacha20.c',
  'src/libsodium/crypto_verify/sodium/verify.c',
  'src/libsodium/randombytes/randombytes.c',
  'src/libsodium/randombytes/sysrandom/randombytes_sysrandom.c',
  'src/libsodium/sodium/codecs.c',
  'src/libsodium/sodium/core.c',
  'src/libsodium/sodium/runtime.c',
  'src/libsodium/sodium/utils.c',
  'src/libsodium/sodium/version.c',
  objects: partly_used.extract_all_objects(recursive: false),
  include_directories: own_headers, c_args: defines + '-fno-lto',
  override_options: 'optimization=2') # each datagram is signed
libsodium_dep = declare_dependency(link_with: sodium, include_directories: headers,
  compile_args: '-DSODIUM_STATIC', dependencies: cc.find_library('advapi32'))
