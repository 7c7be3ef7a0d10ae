// env: TZ=JST-9
console.log(new Date(0).getHours());
